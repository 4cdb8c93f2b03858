/**
 * Checks that the service uses the run's database, and not the developer's. Until the migration or the service is seen
 * to use a store of the run, `init` runs no seed and sends only the readiness check.
 */
import { statSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import { trafficTo } from "../../http/traffic.ts";
import { sqliteFilesIn } from "../../operations/detect/ground-truth/sqlite-file.ts";
import type { EnvironmentOptions } from "../../service/environment-options.ts";
import { sandboxProblem } from "../../service/sandbox/availability.ts";
import { isDatabaseFile } from "../../service/sandbox/database-file.ts";
import { filesIn } from "../../service/sandbox/project-search.ts";
import { databasesIn } from "../../service/store.ts";
import { STORES } from "../../service/stores/list.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { ENV_FILE, SAMPLE } from "../../target-file/text/env-text.ts";
import type { Dialog } from "../dialog.ts";
import type { InitOptions } from "../options.ts";
import { MONGO } from "../project/databases/mongo-server.ts";
import type { Project } from "../project/project.ts";
import { sqlKindOf } from "../project/stacks/stack.ts";
import type { Given } from "../proposal/proposal.ts";
import { readyRequest } from "../proposal/ready.ts";
import { causesOf } from "../recovery/lead.ts";
import { allowedIn, blockNotes, namedMocks } from "./sandbox.ts";

export type DatabaseCheck = NonNullable<EnvironmentOptions["beforeData"]>;
type Started = Parameters<DatabaseCheck>[0];

const NOT_SEEN = "init sent no request and ran no seed, because the service was not seen to use a database of the run";

const NOT_PREPARED = "init did not run start.prepare, because the migration was not seen to use a database of the run";
/** The waits between checks. A service may respond before its connection pool has connected. */
const WAITS_MS = [0, 250, 500, 1_000];
const FROM_A_VARIABLE =
  'Let it take its database from a variable, and set that in start.env or with --env, such as DATABASE_URL: "${postgres}" or DB_FILE: "${scratch}/app.db".';
const OR_MIGRATE =
  "If it needs tables, name the command that creates them in start.migrate or with --migrate '<command>'. If it creates them when another command starts it, add --start '<command>'.";
const OR_SKIP =
  "If it has no database, or connects to that of the run only at its first request, add --skip-database-check";

export class UnseenDatabase extends Failure {
  /** False if only the migration has run. */
  readonly isRunning: boolean;
  /** The SQLite file that the service wrote instead of the run's database. */
  readonly file: string | undefined;

  constructor(isRunning: boolean, file?: string, ways: readonly string[] = []) {
    const found = isRunning ? NOT_SEEN : NOT_PREPARED;
    const seen = file === undefined ? found : `${found}. It wrote to ./${file}`;
    super("not-ready", [seen, ...ways].join("\n  "), { ways });
    this.isRunning = isRunning;
    this.file = file;
  }
}

export function unseenDatabaseOf(failure: Failure): UnseenDatabase | undefined {
  return causesOf(failure).find((one) => one instanceof UnseenDatabase);
}

/**
 * Returns a function that selects the database check for a start. A start with only the user's options gets a separate
 * check, because its stores and steps differ.
 */
export function databaseChecks(
  first: Given,
  project: Project,
  options: InitOptions,
  dialog: Dialog,
): (given: Given) => DatabaseCheck {
  const check = databaseCheck(first, project, options, dialog);
  const ofPlain = first.plain ? databaseCheck({ ...first, ...first.plain }, project, options, dialog) : check;
  return (given) => (given.plain ? check : ofPlain);
}

/** Once this check has passed, later calls return immediately. */
function databaseCheck(given: Given, { files, stack }: Project, options: InitOptions, dialog: Dialog): DatabaseCheck {
  const { isPostgresAssumed = false } = given;
  const hasSqlDriver = sqlKindOf(stack?.libraries ?? "") !== null;
  const { migrate, prepare, ready, compose, env, sandbox } = mapIn(given.place, ["start"]);
  // Skip the check for a compose stack, which can reach only its own stores.
  let hasPassed = options.skipDatabaseCheck === true || compose !== undefined;
  const variables = JSON.stringify(env ?? {});
  // True if the service probably uses no SQL. `DATABASE_URL` does not prove that it does, because it may hold a MongoDB
  // address.
  const lacksSql =
    (isPostgresAssumed && !hasSqlDriver) || (variables.includes(MONGO.port) && !/\$\{(postgres|mysql)/.test(variables));
  // A service that keeps its data in plain files has no driver, and no env file that could name a database.
  const hasEnvFile = files.paths.some((path) => ENV_FILE.test(basename(path)) && !SAMPLE.test(path));
  const namesNoDatabase = isPostgresAssumed && Boolean(stack?.libraries) && !hasSqlDriver && !hasEnvFile;
  const allowsOnlyMocks = Boolean(sandbox) && allowedIn(sandbox).every((one) => namedMocks(options).includes(one));
  const isConfined = async () => allowsOnlyMocks && blockNotes(given).length === 0 && (await sandboxProblem()) === null;
  return async (started) => {
    const isRunning = started.urls.length > 0;
    // Before the service runs, check only between a migration and `prepare`. Without a migration, `prepare` may be the
    // step that creates the tables.
    if (hasPassed || (!isRunning && (migrate === undefined || prepare === undefined))) return;
    const signal = interruption();
    const isSeen = () => usesStore(started, lacksSql, signal);
    hasPassed = await isSeen();
    // Call the health check, because it often makes the service open its first database connection.
    if (!hasPassed && isRunning && ready === undefined)
      await readyRequest(trafficTo(started.urls, signal)).catch(notReady);
    for (const ms of isRunning ? WAITS_MS : []) hasPassed ||= await sleep(ms, null, { signal }).then(isSeen);
    // Accept a sandboxed service that has not connected to Redis or MongoDB yet. Many clients connect only at their
    // first command, and the sandbox blocks all other servers.
    const mayBeLate = lacksSql && ["${redis", MONGO.port].some((one) => variables.includes(one)) && sandbox === true;
    hasPassed ||= isRunning && mayBeLate && (await isConfined());
    // Accept a sandboxed service that uses only Redis, even if it has drivers for other stores. The sandbox blocks any
    // other database.
    hasPassed ||= isPostgresAssumed && (await isConfined()) && (await usesRedis(started, signal));
    if (hasPassed) return;
    const [file] = await sqliteFilesIn(started.directory ?? files.directory, performance.timeOrigin);
    hasPassed = isRunning && namesNoDatabase && file === undefined && (await isConfined());
    if (hasPassed) return;
    // Gives no advice here. The sandbox's blocks are added to the failure later, and explain more.
    if (blockNotes(given).length > 0) throw new UnseenDatabase(isRunning, file);
    const ways = [FROM_A_VARIABLE, ...(migrate === undefined ? [OR_MIGRATE] : []), OR_SKIP];
    const failure = new UnseenDatabase(isRunning, file, ways);
    const question = "Does it have no database, or use that of the run from its first request?";
    hasPassed = await dialog.insists(failure.headline, question);
    if (!hasPassed) throw failure;
  };
}

/** Whether the service has used a store of the run. Redis and plain files count only for a service without SQL. */
async function usesStore({ databases, names }: Started, isSqlUnlikely: boolean, signal: AbortSignal): Promise<boolean> {
  const all = databasesIn(STORES, databases);
  const sql = all.filter(({ store }) => store.sql !== undefined);
  for (const { store, url } of isSqlUnlikely || sql.length === 0 ? all : sql)
    if (await store.isInUse(url, signal)) return true;
  const inScratch = names["scratch"] === undefined ? [] : await filesIn(names["scratch"]);
  // Counts only newly written files. The scratch folder may hold a copy of the project, which keeps the original file
  // times.
  const isNew = (path: string) => (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) >= performance.timeOrigin;
  return inScratch.some(
    ({ path }) =>
      isNew(path) &&
      !MONGO.ownFiles.test(path) &&
      (isDatabaseFile(path) || (isSqlUnlikely && !/log/i.test(basename(path)))),
  );
}

async function usesRedis({ databases }: Started, signal: AbortSignal): Promise<boolean> {
  for (const { store, url } of databasesIn(STORES, databases))
    if (store.id === "redis" && (await store.isInUse(url, signal))) return true;
  return false;
}

/** Ignores `not-ready`, because `init` later searches for a ready check again, with more hints. */
function notReady(error: unknown): void {
  if (!(error instanceof Failure) || error.code !== "not-ready") throw error;
}
