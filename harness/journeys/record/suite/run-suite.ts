/** Runs a suite with the hooks, in an environment that ends with it. So the suite may reset every store that it finds. */

import { join } from "node:path";
import type { RunningTarget } from "../../../service/running-target.ts";
import { NO_SANDBOX } from "../../../service/sandbox/protection.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { tellingCount } from "../request-count.ts";
import { Collector } from "./collector.ts";
import { copyMysqlDatabase } from "./database/mysql-copies.ts";
import { schemaDigestOf } from "./database/test-rows.ts";
import type { Harvest } from "./harvest.ts";
import { HookFolder } from "./hooks/hook-folder.ts";
import { failureOf, NoRequests } from "./suite-failure.ts";
import { runSuiteCommand, type SuiteEnd, type SuiteSetting } from "./suite-process.ts";
import { routeNamerFor } from "./suite-routes.ts";
import { TEST_SUFFIX } from "./suite-variables.ts";
import { projectOf } from "./test-files.ts";
import { READS } from "./ways.ts";

/** The limit for a silence. A suite may compile for a long time, or run tests that send no request. */
const HANGS_AFTER_MS = 180_000;
/** The errors that the hooks may cause: they slow down each request, and their code is in its stack trace. */
const OF_THE_HOOK = /timed? ?out|node-hook|idemproof_suite/i;

export async function runSuite(name: string, setting: SuiteSetting): Promise<Harvest> {
  const { target, running, database, tell } = setting;
  const { suite = "", timeoutMs = HANGS_AFTER_MS } = target.file.journeys?.[name] ?? {};
  const subject = `journeys.${name}: \`${suite}\``;
  const risk = riskOf(running);
  if (risk !== undefined && target.file.start?.sandbox !== false) {
    const fix = "If nothing there can be lost, as in CI, set start.sandbox: false";
    throw new NoRequests("usage", `${subject} did not run, because ${risk}. ${fix}`);
  }
  const schema = await schemaDigestOf(database.url);
  // The suite may want the port of the service, and may drop its database.
  await running.controls.kill?.(0);
  const collector = new Collector(database, routeNamerFor(new ProjectFiles(projectOf(target)).sources));
  using hooks = await HookFolder.open(join(running.names["scratch"] ?? "", "suite"), collector.take);
  // The notes of a saved harvest name the log, so it must outlast the report of this run.
  const logOf = (command: string) =>
    join(
      target.directory,
      ".idemproof",
      "suites",
      `${encodeURIComponent(name)}${command === suite ? ".plain" : ""}.log`,
    );
  const run = (command: string) =>
    runSuiteCommand(command, setting, logOf(command), timeoutMs, () => collector.activeAt);
  const counting = tellingCount(
    () => collector.count,
    (count) => tell(`running the suite ${name}: ${count}`),
  );
  const hooked = await withMysqlCopies(running, () => run(hooks.hooked(suite))).finally(() =>
    counting[Symbol.dispose](),
  );
  const { harvest, count: requests } = collector;
  if (harvest.ways.length === 0 && harvest.log.every(({ method }) => READS.test(method)))
    throw await failureOf(subject, hooked, requests, harvest.gaps, target);
  const runPlain = (): Promise<SuiteEnd> => {
    tell(`the hook may have caused the first error of the suite ${name}, so the suite runs again without it`);
    return run(suite);
  };
  const notes = hooked.hasPassed ? [] : [await noteOnFailure(name, hooked, runPlain)];
  return { ...harvest, schema, requests, notes: [...harvest.notes, ...notes] };
}

/** A suite may add the suffix to the name of its database once more. Only its error shows any other name that it needs. */
async function withMysqlCopies(running: RunningTarget, run: () => Promise<SuiteEnd>): Promise<SuiteEnd> {
  for (const times of [1, 2]) await copyMysqlDatabase(running, (main) => main + TEST_SUFFIX.repeat(times));
  const first = await run();
  const [, missing] = /Unknown database '([\w-]+)'/.exec(first.firstError) ?? [];
  if (missing === undefined || !running.ownServers?.includes("mysql")) return first;
  return copyMysqlDatabase(running, () => missing).then(run, () => first);
}

async function noteOnFailure(name: string, hooked: SuiteEnd, runPlain: () => Promise<SuiteEnd>): Promise<string> {
  const { end, firstError, log, isHanging } = hooked;
  if (isHanging) return `the suite ${name} ${end}`;
  const plain = OF_THE_HOOK.test(firstError) ? await runPlain() : undefined;
  if (plain && plain.end !== end)
    return `the hook may change the results of the suite ${name}: with it, it ${end}. Without it, it ${plain.end}`;
  const error = firstError === "" ? "" : `. Its first error, in ${log}: ${firstError.split("\n")[0]}`;
  return `the suite ${name} ${end}${plain ? ", also without the hook" : ""}. Routes that only its failing tests reach may be missing${error}`;
}

/** A PostgreSQL server of the user is accepted, because database/shared-server.ts guards it against accidents. */
function riskOf({ sandboxNotes, databases, ownServers = [] }: RunningTarget): string | undefined {
  if (sandboxNotes?.().includes(NO_SANDBOX)) return NO_SANDBOX;
  const isGiven = (name: string) =>
    !ownServers.includes(name) || databases[name] === process.env["IDEMPROOF_REDIS_URL"];
  const given = Object.keys(databases).find((name) => name !== "postgres" && isGiven(name));
  return given && `it could empty the ${given} server that you gave to this run`;
}
