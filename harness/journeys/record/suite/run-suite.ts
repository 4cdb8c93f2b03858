/** Runs a suite with the hooks, in an environment that ends with it. So it may reset every store that it finds. */
import { join } from "node:path";
import { counted } from "../../../core/counted.ts";
import { Failure, messageOf } from "../../../core/fail.ts";
import { ProjectFiles } from "../../../detect/source/project-files.ts";
import { exitInWords } from "../../../environment/process/exit-in-words.ts";
import type { RunningTarget } from "../../../environment/running-target.ts";
import { withBlocks } from "../../../environment/sandbox/blocks.ts";
import { NO_SANDBOX } from "../../../environment/sandbox/sandbox.ts";
import { endOfLog } from "../../../environment/start/likely-fix.ts";
import { until } from "../../../environment/until.ts";
import { redacted, secretsOf } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import { redactAgain } from "../record-test.ts";
import { tellingCount } from "../request-count.ts";
import { Collector } from "./collector.ts";
import type { SuiteDatabase } from "./database/suite-database.ts";
import { schemaDigestOf } from "./database/test-rows.ts";
import type { Harvest } from "./harvest.ts";
import { HookFolder } from "./hooks/hook-folder.ts";
import { projectOf, testFilesIn } from "./test-files.ts";
import { failureCountIn } from "./test-results.ts";

/** A suite may compile, or run tests without a database, for so long. */
const HANGS_AFTER_MS = 180_000;
const WHOLE_MS = 2 * 3_600_000;
const LOOK_EVERY_MS = 50;
const OUTPUT_LINES = 15;
const TEST_URL = /\b(?=\w*TEST)(?=\w*(DATABASE|DB|POSTGRES))[A-Z_]*(UR[LI]|DSN)[A-Z_]*\b/g;
/** Most drivers read these for an address without a host, such as `postgresql:///shop_test`. */
const OF_DRIVERS = { PGHOST: "${postgres.host}", PGPORT: "${postgres.port}", PGUSER: "${postgres.user}" };
const ADVICE_TO_ALLOW = /\n.*sandbox: \{ allow: .*/g;
const ON_POSTGRES = "Let its settings take the database from a variable, and set that in start.env to ${postgres}";

export interface SuiteSetting {
  readonly target: Target;
  /** It was started with the options of `database`. */
  readonly running: RunningTarget;
  readonly database: SuiteDatabase;
  readonly signal: AbortSignal;
  readonly tell: (progress: string) => void;
}

interface SuiteEnd {
  readonly output: string;
  /** Such as `ended with exit code 1 and 4 failing tests`. */
  readonly end: string;
  readonly hasPassed: boolean;
  readonly isHanging: boolean;
  /** To the run's PostgreSQL. */
  readonly hasWritten: boolean;
}

/** The hooks saw no request, so the command may be a test that needs the running service. */
export class NoRequests extends Failure {}

export async function runSuite(name: string, setting: SuiteSetting): Promise<Harvest> {
  const { target, running, database, tell } = setting;
  const { suite = "", timeoutMs = HANGS_AFTER_MS } = target.file.journeys?.[name] ?? {};
  const subject = `journeys.${name}: \`${suite}\``;
  if (database.url === undefined)
    throw new NoRequests("usage", `${subject} needs PostgreSQL, and the service has none. ${ON_POSTGRES}`);
  const risk = riskOf(running);
  if (risk !== undefined && target.file.start?.sandbox !== false) {
    const fix = "If nothing there can be lost, as in CI, set start.sandbox: false";
    throw new NoRequests("usage", `${subject} did not run, because ${risk}. ${fix}`);
  }
  const schema = await schemaDigestOf(database.url);
  // The suite may want the port of the service, and may drop its database.
  await running.controls.kill?.(0);
  const collector = new Collector(database);
  using hooks = await HookFolder.open(join(running.names["scratch"] ?? "", "suite"), collector.take);
  const run = (command: string) => runCommand(command, setting, timeoutMs, () => collector.activeAt);
  const counting = tellingCount(
    () => collector.count,
    (count) => tell(`running the suite ${name}: ${count}`),
  );
  const hooked = await run(hooks.hooked(suite)).finally(() => counting[Symbol.dispose]());
  const { ways, gaps, notes } = collector.harvest;
  if (ways.flat().every(({ changed }) => changed.length === 0))
    throw await failureOf(subject, hooked, collector, target);
  const found = { ways, gaps, schema, requests: collector.count };
  if (hooked.hasPassed) return { ...found, notes };
  if (hooked.isHanging) return { ...found, notes: [...notes, `the suite ${name} ${hooked.end}`] };
  tell(`the suite ${name} fails, so it runs once more without the hook`);
  const plain = await run(suite);
  const isSame = plain.end === hooked.end;
  const note = isSame
    ? `the suite ${name} ${hooked.end}, also without the hook. Routes that only its failing tests reach may be missing`
    : `the hook may change the results of the suite ${name}: with it, it ${hooked.end}. Without it, it ${plain.end}`;
  return { ...found, notes: [...notes, note] };
}

function riskOf({ sandboxNotes, databases, ownServers = [] }: RunningTarget): string | undefined {
  if (sandboxNotes?.().includes(NO_SANDBOX)) return NO_SANDBOX;
  const isGiven = (name: string) =>
    !ownServers.includes(name) || databases[name] === process.env["IDEMPROOF_REDIS_URL"];
  const given = Object.keys(databases).find(isGiven);
  return given && `it could empty the ${given} server that you gave to this run`;
}

async function runCommand(
  command: string,
  setting: SuiteSetting,
  timeoutMs: number,
  hookAt: () => number,
): Promise<SuiteEnd> {
  const { target, running, database, signal } = setting;
  const [service] = running.urls;
  if (service === undefined || running.commands === undefined) throw new Error("a suite needs a started service");
  await database.reset();
  const [began, writes] = [performance.now(), database.writes];
  const { process, log } = await running.commands.startTest(command, service, testVariablesOf(target));
  const isSilent = () => performance.now() - Math.max(began, hookAt(), database.activeAt) > timeoutMs;
  await until(() => process.exit !== null || signal.aborted || isSilent(), WHOLE_MS, LOOK_EVERY_MS);
  const { exit } = process;
  if (exit === null) await process.signal("SIGKILL");
  await process.exited;
  signal.throwIfAborted();
  await redactAgain(log, secretsOf(target.file));
  const output = await endOfLog(log);
  const failures = failureCountIn(output);
  const end =
    exit === null
      ? `was ended after ${timeoutMs / 1000} s without a request or a statement (if it is only slow, raise its timeoutMs)`
      : `ended with ${exitInWords(exit)}${failures > 0 ? ` and ${counted(failures, "failing test")}` : ""}`;
  return { output, end, hasPassed: exit?.code === 0, isHanging: exit === null, hasWritten: database.writes > writes };
}

/** Gives the run's database to variables such as `TEST_DATABASE_URL`, in the form in which the service takes it. */
function testVariablesOf(target: Target): Readonly<Record<string, string>> {
  const [env, project] = [target.file.start?.env ?? {}, projectOf(target)];
  const url = Object.values(env).find((value) => /\$\{postgres\}|:\/\/.*\$\{postgres\./.test(value)) ?? "${postgres}";
  const texts = [...testFilesIn(project), ...new ProjectFiles(project).sources].map(({ text }) => text);
  const names = texts.flatMap((text) => (text.includes("TEST") && text.match(TEST_URL)) || []);
  return { ...OF_DRIVERS, ...Object.fromEntries(names.map((name) => [name, url])), ...env };
}

async function failureOf(
  subject: string,
  ran: SuiteEnd,
  { count, harvest }: Collector,
  target: Target,
): Promise<Failure> {
  const lines = ran.output.trimEnd().split("\n").slice(-OUTPUT_LINES).join("\n  ");
  const text = `${subject} ${problemOf(count, ran.hasWritten, harvest.gaps)}. It ${ran.end}${lines && `, and wrote:\n  ${lines}`}`;
  const facts = { service: { at: "step" as const }, log: ran.output };
  const blocked = await withBlocks(new Failure("not-ready", redacted(text, secretsOf(target.file)), facts), target);
  // A suite that may reach the user's database would reset it, and would still give no rows.
  const message = messageOf(blocked).replace(ADVICE_TO_ALLOW, "");
  return new (count === 0 ? NoRequests : Failure)("not-ready", message, facts);
}

function problemOf(requests: number, hasWritten: boolean, gaps: Harvest["gaps"]): string {
  if (requests === 0)
    return "sent no request with the test client of Django, Flask, or Starlette, with supertest, or with fastify.inject";
  if (!hasWritten)
    return `sent ${counted(requests, "request")}, and wrote nothing to the run's PostgreSQL. It seems to use another database, such as SQLite. ${ON_POSTGRES}`;
  const [gap] = Object.entries(gaps);
  return `sent ${counted(requests, "request")}, and none of them succeeded and changed a row${gap ? ` (${gap.join(": ")})` : ""}`;
}
