/** Reverts a guess of `init` that made a start fail: a variable, a step, or the command. */

import type { Failure } from "../../core/fail.ts";
import type { Written } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { BROKER } from "../project/databases/kafka-broker.ts";
import { makingIn } from "../project/databases/scratch-copy.ts";
import { readmeSqlCommand, SQL_CLIENTS, sqlFilesCommand } from "../project/databases/sql-files.ts";
import { ENTERS_COPY } from "../project/settings/edited-copy.ts";
import { NO_HOST, upperName } from "../project/settings/env-values.ts";
import { partyOf } from "../project/settings/outside-keys.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import { isShownAddress, type Variable } from "../project/settings/variables.ts";
import { sqlKindOf } from "../project/stacks/stack.ts";
import type { Given } from "../proposal/proposal.ts";
import { withStart } from "../proposal/proposal.ts";
import { unseenDatabaseOf } from "../start/database-check.ts";
import { blockNotes } from "../start/sandbox.ts";
import type { Service } from "../start/service.ts";
import { type Change, namesMissingTable, outputOf } from "./lead.ts";
import { errorsOf, namesVariable } from "./named-cause.ts";

interface Retraction {
  /** The guess that is reverted: a variable name, or a key of `start`. */
  readonly subject: string;
  readonly title: string;
  readonly start: Written;
  /** Tells the user what changed in the file, and why. */
  readonly note: string;
}

const STEPS = [
  ["migrate", "without the migration", "Check that the service creates the same tables"],
  ["prepare", "without start.prepare", "Check that the service has the data that it needs"],
  ["seed", "without start.seed", "Check that the service has the data that it needs"],
] as const;
const ERROR_CHARACTERS_MAX = 200;
const NO_FILE = /cannot find module|no such file|ERR_UNSUPPORTED_DIR_IMPORT/i;
const COMPILER = /(?<=^|&& )(?:npx |[./]*node_modules\/\.bin\/)tsc(?: [^&|;]*[^&|; ])?(?= &&|$)/;
const DOWNLOADS = /^.*test -d node_modules \|\| [^&]*[^& ](?: && npx prisma generate)?/;

export function retractions(failure: Failure, given: Given, service: Service) {
  if (failure.step === "install" && !isProposed(given, ["install"], service.steps["install"])) return [];
  const finders =
    failure.step === "install"
      ? [withoutEngine, withoutGenerate, withTypeErrors, withoutBuild, withoutInstall]
      : unseenDatabaseOf(failure)?.isRunning
        ? [withSqlFiles]
        : [
            withOutsideKeys,
            withoutVariables,
            withSchemas,
            withSqlFiles,
            withoutStep,
            withOwnMigration,
            withOtherCommands,
          ];
  return finders
    .flatMap((find) => find(failure, given, service))
    .map((one) => ({ subject: one.subject, ...noted(given, one) }));
}

/**
 * Fills an empty API key if the error or its stack trace names that third party. Its client library may refuse an empty
 * key.
 */
function withOutsideKeys(failure: Failure, given: Given, { variables }: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const text = errorsOf(failure);
  const words = text.toLowerCase().split(/[\W_]+/);
  const empty = variables.filter(({ name, keepsCallsOff }) => keepsCallsOff && isProposed(given, ["env", name], ""));
  const named = empty.filter(({ name }) => words.includes(partyOf(name)));
  const names = (empty.length === 1 && /api.?key/i.test(text) ? empty : named).map(({ name }) => name);
  if (names.length === 0) return [];
  const env = { ...mapIn(start, ["env"]), ...Object.fromEntries(names.map((name) => [name, TEST_SECRET])) };
  const title = `a made-up ${names.join(", ")}`;
  const note = `the service needs a value of ${names.join(", ")}, so it may call a third party where no sandbox runs`;
  return [{ subject: "outside keys", title, start: { ...start, env }, note }];
}

function withoutVariables(failure: Failure, given: Given, service: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const log = errorsOf(failure);
  const named = service.variables.filter((one) => namesVariable(log, one.name) && !isShield(one, service));
  return [...new Set([...named, ...quotedVariables(log, service)])]
    .filter(({ name, value, keepsCallsOff }) => !keepsCallsOff && isProposed(given, ["env", name], value))
    .map(({ name }) => {
      const { [name]: _, ...env } = mapIn(start, ["env"]);
      const note = `the service failed with the value that init chose for ${name}, so the file does not set it`;
      return { subject: name, title: `without ${name}`, start: { ...start, env }, note };
    });
}

/** The variables whose value an error quotes without their name. A value counts only if exactly one variable has it. */
function quotedVariables(log: string, service: Service): readonly Variable[] {
  const { variables, project } = service;
  const errors = log.split("\n").filter((line) => /error|invalid|exception/i.test(line));
  return variables.filter((variable) => {
    const { name, value } = variable;
    if (value === "" || variables.some((one) => one !== variable && one.value === value)) return false;
    const [, store] = /^\$\{(redis|amqp|postgres|mysql)\}$/.exec(value) ?? [];
    if (store === undefined)
      return errors.some((line) => line.split(/["'`]/).slice(1, -1).includes(value)) && !isShield(variable, service);
    // A store's URL can be dropped if the client wants HTTP, because it will not fall back to the store's default port.
    // It is kept if the code has a default, which may name any server.
    const wantsHttp = errors.some((line) => line.includes(`${store}://`) && /\bhttps?\b(?!:\/\/\w)/i.test(line));
    const read = wantsHttp ? readVariables(project.files).find((one) => one.name === name) : undefined;
    return read !== undefined && read.fallback === undefined && !isInherited(variable, service);
  });
}

/** Whether this variable keeps the service from using the developer's value, or a server outside the run. */
function isShield(variable: Variable, service: Service): boolean {
  const { name, value } = variable;
  const hidesServer = value.includes("${") || (value.includes(NO_HOST) && !isShownAddress(upperName(name)));
  return hidesServer || isInherited(variable, service);
}

export function isInherited({ name, replaces }: Variable, { hidden }: Service): boolean {
  return replaces !== undefined || name in process.env || hidden.some((one) => upperName(one.name) === upperName(name));
}

/**
 * Avoids the download of Prisma's schema engine. Only migrations need it, and the project's SQL files can replace them.
 */
function withoutEngine(failure: Failure, given: Given, { steps, project }: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  if (!failure.log?.includes("schema-engine")) return [];
  const isOurs = isProposed(given, ["migrate"], steps["migrate"]);
  const migrate = isOurs ? sqlFilesCommand(project.files, sqlKindOf(project.stack?.libraries ?? "")) : start["migrate"];
  if (migrate === undefined) return [];
  // Point Prisma to a dummy engine. It only checks that the file exists.
  const install = `export PRISMA_SCHEMA_ENGINE_BINARY=/usr/bin/false; ${start["install"]}`;
  const note = "Prisma could not download its engine for migrations, so the file does without it";
  return [{ subject: "install", title: "without Prisma's engine", start: { ...start, install, migrate }, note }];
}

/** Skips `prisma generate`. An earlier install may have generated the client, or the service may not need it. */
function withoutGenerate(failure: Failure, given: Given, { steps, project }: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const install = String(start["install"]).replace(" && npx prisma generate", "");
  const isOfPrisma = /prisma/i.test(outputOf(failure)) && install !== start["install"];
  if (!isOfPrisma) return [];
  const isOurs = isProposed(given, ["migrate"], steps["migrate"]);
  const ofFiles = isOurs ? sqlFilesCommand(project.files, sqlKindOf(project.stack?.libraries ?? "")) : undefined;
  const next = { ...start, install, ...(ofFiles !== undefined && { migrate: ofFiles }) };
  const note = "`npx prisma generate` failed, so the file does without it";
  return [{ subject: "install", title: "without `prisma generate`", start: next, note }];
}

/** Accepts exit code 2 from `tsc`, which means that it found type errors but still wrote its output. */
function withTypeErrors(failure: Failure, given: Given): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const install = String(start["install"]).replace(COMPILER, (tsc) => `(${tsc} || test $? = 2)`);
  const isCompiled = /error TS\d+/.test(outputOf(failure)) && failure.exitCode === 2 && install !== start["install"];
  if (!isCompiled) return [];
  const note = "the project has type errors, so start.install goes on after them";
  return [{ subject: "install", title: "the build in spite of its type errors", start: { ...start, install }, note }];
}

/**
 * If the build fails, runs the sources and never an old build. A team that always runs its sources does not notice a
 * broken build.
 */
function withoutBuild(_: Failure, given: Given, service: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const [install] = DOWNLOADS.exec(String(start["install"])) ?? [];
  const isBuilt = install !== undefined && install !== start["install"] && start["beside"] === undefined;
  if (!isBuilt) return [];
  return otherCommands(withStart(given, { install }), service, "the build failed")
    .filter(({ command }) => /\.[cm]?ts\b/.test(command))
    .map((one) => ({ ...one, subject: "install" }));
}

/** Drops a failed `start.install`, because the user's own start command may not need it. */
function withoutInstall(failure: Failure, given: Given, { plain }: Service): readonly Retraction[] {
  if (plain === undefined) return [];
  const { install, ...start } = mapIn(given.place, ["start"]);
  const note = `\`${install}\` failed, so the file has no start.install. Check that the command runs your current code${errorIn(failure)}`;
  return [{ subject: "install", title: "without start.install", start, note }];
}

/** Drops the guessed migration if the user's own start command creates the tables too. */
function withOwnMigration(failure: Failure, given: Given, { steps, plain }: Service): readonly Retraction[] {
  const isTwice = failure.service?.replica === 0 && /already exists/i.test(outputOf(failure));
  if (plain === undefined || !isTwice || !isProposed(given, ["migrate"], steps["migrate"])) return [];
  const { migrate: _, prepare, ...rest } = mapIn(given.place, ["start"]);
  // Move a guessed `prepare` step to `seed`. Without a migration, the tables exist only after the service has started.
  const data = prepare !== undefined && {
    [isProposed(given, ["prepare"], steps["prepare"]) ? "seed" : "prepare"]: prepare,
  };
  const note = "the command creates the tables by itself, so the file has no start.migrate";
  return [{ subject: "migrate", title: "without the migration", start: { ...data, ...rest }, note }];
}

/** Creates a missing schema. A project's database container often creates schemas before any migration runs. */
function withSchemas(failure: Failure, given: Given, { steps, project: { files } }: Service): readonly Retraction[] {
  const [, missing] = /schema "(\w+)" does not exist/.exec(outputOf(failure)) ?? [];
  const start = mapIn(given.place, ["start"]);
  if (missing === undefined || !(start["migrate"] === undefined || isProposed(given, ["migrate"], steps["migrate"])))
    return [];
  const schemasIn = (path: string) =>
    files.text(path).match(/(?<=create schema (if not exists )?"?)\w+(?="?;)/gi) ?? [];
  const lists: readonly string[][] = files.paths.filter((path) => /\.(sql|sh)$/.test(path)).map(schemasIn);
  const names = [...new Set(lists.find((list) => list.includes(missing)) ?? [missing])];
  const creating = `echo '${names.map((name) => `create schema if not exists "${name}"`).join("; ")}' | ${SQL_CLIENTS.postgres}`;
  const migrate = [creating, start["migrate"] ?? []].flat().join(" && ");
  const note = `the schema ${missing} was missing, so start.migrate creates it`;
  return [{ subject: "schemas", title: `creating the schema ${missing}`, start: { ...start, migrate }, note }];
}

/**
 * Uses the project's SQL files as the migration. The migration tool may be missing, or only a compose file may run
 * these files.
 */
function withSqlFiles(failure: Failure, given: Given, service: Service): readonly Retraction[] {
  const { steps, project, title } = service;
  const start = mapIn(given.place, ["start"]);
  const kind = sqlKindOf(project.stack?.libraries ?? "");
  const hasFailed = failure.step === "migrate" && isProposed(given, ["migrate"], steps["migrate"]);
  const unseen = unseenDatabaseOf(failure);
  // The service runs but has not connected to its database yet, so it cannot have created its tables at startup.
  const isLate =
    unseen?.isRunning && !unseen.file && service.variables.some(({ value }) => value.includes(`\${${kind}`));
  const isMissing = title !== undefined && start["migrate"] === undefined && (isLate || namesMissingTable(failure));
  const ofFiles = hasFailed || isMissing ? sqlFilesCommand(project.files, kind) : undefined;
  const migrate = ofFiles ?? (isMissing ? readmeSqlCommand(project.files, kind) : undefined);
  const source = ofFiles === undefined ? "the SQL of the README" : "the files of SQL";
  const isUsed = JSON.stringify(start["env"] ?? {}).includes(`\${${kind}`);
  if (migrate === undefined || migrate === start["migrate"] || !isUsed || blockNotes(given).length > 0) return [];
  const note = `${hasFailed ? `\`${start["migrate"]}\` failed` : isLate ? "the service created no tables" : "the service failed without a migration"}, so start.migrate runs ${source}`;
  return [
    { subject: "migrate", title: ofFiles ? "the project's files of SQL" : source, start: { ...start, migrate }, note },
  ];
}

/**
 * Drops a guessed step that failed. Its script may be obsolete, because the service creates its tables or data itself.
 */
function withoutStep(failure: Failure, given: Given, { steps }: Service): readonly Retraction[] {
  const [subject, title, advice] = STEPS.find(([name]) => name === failure.step) ?? [];
  const isGuessed = (name: string): boolean =>
    isProposed(given, [name], steps[name]) || (name === "seed" && isProposed(given, [name], steps["prepare"]));
  if (subject === undefined || title === undefined || !isGuessed(subject)) return [];
  const { [subject]: step, ...rest } = mapIn(given.place, ["start"]);
  const { prepare, ...unprepared } = rest;
  const making = subject === "migrate" ? makingIn(String(step)) : undefined;
  if (making !== undefined && making !== step && blockNotes(given).length === 0) {
    const failed = String(step).replace(`${making} && `, "");
    const note = `\`${failed}\` failed, so start.migrate only copies the project. ${advice}${errorIn(failure)}`;
    return [{ subject, title, start: { ...rest, migrate: making }, note }];
  }
  // If the migration is dropped, `prepare` must move to `seed`, because the tables then exist only after the service
  // has started.
  const isLate = subject === "migrate" && prepare !== undefined;
  const mayMove = isProposed(given, ["prepare"], steps["prepare"]) && rest["seed"] === undefined;
  const isNeeded = (isLate && !mayMove) || (subject === "migrate" && String(step).includes("${scratch}"));
  const joinsBroker = subject === "seed" && mapIn(rest, ["beside"])[BROKER] !== undefined;
  if (isNeeded || joinsBroker || blockNotes(given).length > 0) return [];
  const start = isLate ? { ...unprepared, seed: prepare } : rest;
  const note = `\`${step}\` failed, so the file has no start.${subject}. ${advice}${errorIn(failure)}`;
  return [{ subject, title, start, note }];
}

/** Returns a sentence that quotes the log line most likely to explain a failed step. */
function errorIn(failure: Failure): string {
  const lines = outputOf(failure)
    .split("\n")
    .map((line) => withoutEnvironment(line).trim());
  const log = lines.filter((line) => line !== "" && !/^(npm |at |\(Background)/.test(line));
  const line = log.findLast((one) => /error|fail|fatal|exception/i.test(one)) ?? log.at(-1);
  return line === undefined ? "" : `. Its error: ${line.slice(0, ERROR_CHARACTERS_MAX)}`;
}

/**
 * Tries other start commands if a file is missing. A build may lack the entry file, a file that the compiler does not
 * copy, or an aliased path.
 */
function withOtherCommands(failure: Failure, given: Given, service: Service): readonly Retraction[] {
  const { command = "" } = service.project.stack ?? {};
  const paths = command.split(" ").filter((word) => /\w[./]\w/.test(word));
  const lines = outputOf(failure)
    .split("\n")
    .filter((line) => NO_FILE.test(line));
  const missing = paths.find((path) => lines.some((line) => line.includes(path.replace(/^\.\//, ""))));
  if (missing !== undefined) return otherCommands(given, service, `\`${command}\` found no ${missing}`);
  const isOwnFile = lines.some((line) => /'(\.{0,2}|[@~]|src)\/(?!.*node_modules)/.test(line));
  const isOfReplica = isOwnFile && failure.step === undefined && failure.service?.at !== "step";
  return isOfReplica ? otherCommands(given, service, `\`${command}\` did not find a file of the project`) : [];
}

export function otherCommands(given: Given, { steps, project }: Service, why: string) {
  const { command = "", otherCommands: others = [] } = project.stack ?? {};
  const start = mapIn(given.place, ["start"]);
  const whole = String(start["command"]);
  if (!isProposed(given, ["command"], steps["command"]) || !whole.includes(command)) return [];
  return others.map((other) => ({
    subject: "command",
    command: other,
    title: `\`${other}\``,
    start: { ...start, command: whole.replace(command, () => other) },
    note: `${why}, so start.command is another command of the project`,
  }));
}

/** Whether `start` still has the value that `init` proposed at `path`, and the user's file sets none there. */
export function isProposed({ place, own }: Given, path: readonly string[], proposed: unknown): boolean {
  const at = ["start", ...path];
  const value = valueIn(place, at);
  const plain = typeof value === "string" ? value.replace(ENTERS_COPY, "") : value;
  return proposed !== undefined && plain === proposed && valueIn(own, at) === undefined;
}

/** The change that replaces `start`, and explains that in a note. */
export function noted(given: Given, { title, start, note }: Omit<Retraction, "subject">): Change {
  return { title, given: { ...given, place: { ...given.place, start }, notes: [...(given.notes ?? []), note] } };
}
