/**
 * Describes the environment of a target file without starting it. This is enough for planning, which checks only which
 * parts exist.
 */

import type { Controls } from "../../model/run/controls.ts";
import type { LearnedPlace } from "../../model/run/statement-fault.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { sqliteFileOf } from "../../service/databases/sqlite-file.ts";
import { WITHOUT_TOXIPROXY } from "../../service/network/network.ts";
import { linkedDatabase } from "../../service/network/routes.ts";
import { skewedClock } from "../../service/replicas/skewed-clock.ts";
import { alreadyRunning } from "../../service/running-target.ts";
import { databasesOf, hasDependencies, namesInStart } from "../../service/servers.ts";
import type { Habits } from "../../service/statements/own-statements.ts";
import { type Database, databasesIn } from "../../service/store.ts";
import { STORES } from "../../service/stores/list.ts";
import { usualCallPlan } from "./call-facts.ts";
import type { EnvironmentParts } from "./plan-context.ts";

/** The phases that most services have. A real run learns them from the statements of a request. */
const USUAL_STATEMENTS = {
  phasesOf: () => ["before-claim", "claimed", "before-effect", "before-commit", "committed", "replaying"],
  slowMsOf: () => 250,
  canFail: () => true,
};

export function expectedParts(file: TargetFile): EnvironmentParts {
  const given = alreadyRunning(file);
  if (file.start === undefined) {
    const isPlain = given.urls.every(({ protocol }) => protocol === "http:");
    return { ...given, links: { ...given.links, client: isPlain ? "there" : "absent" } };
  }
  const names = namesInStart(file);
  const urls = Array.from({ length: file.start.replicas }, () => new URL("http://127.0.0.1"));
  const databases = Object.fromEntries(databasesOf(file, STORES).map((name) => [name, ""]));
  const stores = databasesIn(STORES, databases);
  const isProxied = stores.length > 0 && file.start.storeProxy !== false;
  const link = file.start.toxiproxy === false ? WITHOUT_TOXIPROXY : "there";
  return {
    urls,
    http2Urls: file.http2 === undefined ? [] : urls,
    databases,
    storeProxies: isProxied ? urls : [],
    failpoints: names.has("failpoints") ? {} : null,
    statements: isProxied ? { ...USUAL_STATEMENTS, habits: usualHabits(file, stores) } : null,
    links: {
      client: link,
      database: linkedDatabase(stores) === null ? "absent" : link,
      processor: names.has("processor") ? link : "absent",
    },
    ...(hasDependencies(file) && { dependencies: { plans: { of: () => usualCallPlan(file) } } }),
    controls: expectedControls(file, stores),
  };
}

/** Assumes that each request writes once to each database. */
function usualHabits({ operations }: TargetFile, databases: readonly Database[]): Map<string, Habits> {
  const places = databases.map(({ name, store }, transaction): LearnedPlace => {
    const faults = ["write-refused", store.faults.store?.includes("evict") ? "reply-lost" : "deadlock"] as const;
    return { database: name, faults, transaction, isOwn: true, name: "", pass: 1 };
  });
  const habits = { tables: null, unrecognised: null, readsTables: true, places };
  return new Map(Object.keys(operations).map((name) => [name, habits]));
}

function expectedControls(file: TargetFile, databases: readonly Database[]): Controls {
  const database = databases.flatMap(({ store }) => store.faults.database ?? []);
  const store = databases.flatMap(({ store }) => store.faults.store ?? []);
  const skewed = skewedClock();
  return {
    ...{ pause: never, resume: never, kill: never, stop: never, restart: never },
    ...(skewed && { skewedClock: { env: skewed, isWrong: never } }),
    ...(file.start?.redeploy && { redeployed: file.start.redeploy.env }),
    ...((namesInStart(file).has("processor") || hasDependencies(file)) && { instruct: never }),
    ...(database.length > 0 && { database: placeholders(database) }),
    ...(database.length === 0 &&
      sqliteFileOf(file) && { sqlite: placeholders(["learnWrites", "chooseWrite", "failOnce"]) }),
    ...(store.length > 0 && { store: placeholders(store) }),
    alone: Object.fromEntries(
      databases.map(({ name, store: { faults } }) => [
        name,
        {
          ...(faults.database && { database: placeholders(faults.database) }),
          ...(faults.store && { store: placeholders(faults.store) }),
        },
      ]),
    ),
  };
}

function placeholders<Name extends string>(names: readonly Name[]): Record<Name, typeof never> {
  return Object.fromEntries(names.map((name) => [name, never])) as Record<Name, typeof never>;
}

function never(): Promise<never> {
  return Promise.reject(new Error("a dry run runs no scenario"));
}
