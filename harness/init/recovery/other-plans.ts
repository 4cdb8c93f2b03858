/** Proposes other ways to start a service, for failures that a missing variable or header does not explain. */

import type { Failure } from "../../core/fail.ts";
import { ranked, type Written } from "../../http/samples/sample.ts";
import { OtherPort } from "../../service/replicas/other-port.ts";
import { takenPortIn } from "../../service/start/likely-fix.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { scratchCopy } from "../project/databases/scratch-copy.ts";
import { isSubcommand } from "../project/documented-commands.ts";
import { withStoresInCopy } from "../project/settings/edited-copy.ts";
import { withoutRaisedLimit } from "../project/settings/own-limiter.ts";
import { withStoresInBuild } from "../project/stacks/go-overlay.ts";
import type { Given } from "../proposal/proposal.ts";
import { unseenDatabaseOf } from "../start/database-check.ts";
import type { Service } from "../start/service.ts";
import { askedVariables } from "./asked-for.ts";
import { isProposed, noted, otherCommands } from "./guesses.ts";
import { type Change, causesOf, changed, type Lead, namesMissingTable, outputOf } from "./lead.ts";
import { errorsOf } from "./named-cause.ts";
import { namedFixLeads } from "./named-fix.ts";

/**
 * Matches errors of a service that expects a different store, database, or login than the run has, or a different
 * address format.
 */
const OTHER_STORE = new RegExp(
  [
    /(?:database|role) \\?"[^"\n]+" does not exist|Unknown database|Access denied for user/,
    /lookup [\w-]+(?: on |: )|(?:ENOTFOUND|EAI_AGAIN) [\w-]+\b(?!\.)|could not translate host name/,
    /too many colons in address|invalid DSN|default addr for network|SSL is not enabled on the server/,
  ]
    .map(({ source }) => source)
    .join("|"),
);
const STORE_PORT = /(?::|\.PGSQL\.)(?:543\d|330[6-9]|63(?:79|80)|5672)$/;
const NO_CONFIG =
  /(load|read|open)\w* .*\.env\b|(\.env|config|settings)(?!\w* key).*(no such file|not found|not exist)|(ENOENT|no such file|cannot find module).*(\.env|config|settings)/i;
const NO_FILE = /cannot find (module|package)|no such file|No module named/i;
/** Matches errors that occur before the service's own code runs. */
const CANNOT_LOAD =
  /\b(SyntaxError|ImportError|TSError|ERR_\w*(MODULE|ESM|EXTENSION|IMPORT)\w*)\b|ES module|(could not|failed to|cannot) (find|import|locate|load)|error loading|(unknown|unrecognized|bad) (option|argument|command|flag)|: (command )?not found$|permission denied/im;
const USAGE = /^\s*(usage|(available )?commands):/im;
/** These limit the tries, because each needs a start of the service. */
const SWITCHES_MAX = 3;
const COMMANDS_MAX = 2;

/** The leads for a failure whose output shows its cause. They are tried before less certain leads. */
export function evidentLeads(failure: Failure, given: Given, service: Service): readonly Lead[] {
  if (!mayChange(failure, given)) return [];
  const leads = [
    lead("stores", wantsOtherStore, () => [
      ...inScratch(failure, given, service),
      ...inCopy(given, service),
      ...inBuild(given, service),
    ]),
    lead("config", says(NO_CONFIG), () => inCopy(given, service)),
    lead("copy", says(NO_FILE), () => inProject(given)),
    lead("usage", says(USAGE), () => withSubcommands(outputOf(failure), given, service)),
    lead("switch", hasFinished, () => withoutSwitches(given, service)),
  ];
  return [...namedFixLeads(failure, given, service), ...leads.flatMap((one) => one(failure))];
}

/**
 * The project's other start commands, which are tried last. A command is kept only if the service then responds and
 * finds its tables.
 */
export function lastLeads(failure: Failure, given: Given, service: Service): readonly Lead[] {
  if (!mayChange(failure, given) || !namesCommand(failure) || wantsOtherStore(failure)) return [];
  const why = `\`${service.project.stack?.command}\` gave no working service`;
  // Skips commands that run build output, which may be outdated.
  const others = otherCommands(given, service, why).filter(({ command }) => !/\b(dist|build|out|lib)\//.test(command));
  const changes = others.slice(0, COMMANDS_MAX).map((one) => noted(given, one));
  const isUnsolved = (next: Failure) =>
    !wantsOtherStore(next) &&
    (namesCommand(next) ||
      askedVariables(errorsOf(next), Object.keys(mapIn(given.place, ["start", "env"])), service.project).length ===
        0) &&
    !causesOf(next).some((one) => one instanceof OtherPort) &&
    takenPortIn(outputOf(next)) === undefined &&
    (isStopped(next) || next.service?.at === "start");
  return [
    ...(changes.length === 0 ? [] : [{ subject: "command", changes, isUnsolved }]),
    ...lead("program", isTool, () => otherPrograms(given, service))(failure),
  ];
}

/**
 * Tries the project's other Go main packages. Used only if the first one was a command-line tool, because a program
 * that crashes may still be the service.
 */
function otherPrograms(given: Given, { steps, project }: Service): readonly Change[] {
  const [first, ...others] = project.stack?.programs ?? [];
  const isOurs = ["install", "command"].every((key) => isProposed(given, [key], steps[key]));
  if (first === undefined || !isOurs) return [];
  const start = mapIn(given.place, ["start"]);
  return others.slice(0, COMMANDS_MAX).map(({ path, command }) => {
    const next = {
      ...start,
      install: String(start["install"]).replace(
        `-o .idemproof/server ${first.path}`,
        () => `-o .idemproof/server ${path}`,
      ),
      command: String(start["command"]).replace(first.command, () => command),
    };
    const note = `${first.path} ended without serving, so start.install builds ${path}`;
    return noted(given, { title: `the main package ${path}`, start: next, note });
  });
}

/**
 * Whether the start command is the likely cause: it cannot load the service, exits without serving, or skips the code
 * that creates the tables.
 */
function namesCommand(failure: Failure): boolean {
  const isBroken = [CANNOT_LOAD, NO_FILE].some((pattern) => pattern.test(errorsOf(failure))) || isTool(failure);
  return (failure.service?.isLate === false && isBroken) || namesMissingTable(failure);
}

/** A start timeout does not count, because another try would take as long again. */
function isStopped(failure: Failure): boolean {
  return failure.service?.isLate === false || unseenDatabaseOf(failure)?.isRunning || namesMissingTable(failure);
}

function wantsOtherStore(failure: Failure): boolean {
  const isBlocked = failure.blocks.some(({ kind, subject }) => kind === "file" || STORE_PORT.test(subject));
  return isBlocked || unseenDatabaseOf(failure)?.file !== undefined || OTHER_STORE.test(outputOf(failure));
}

function hasFinished({ service, exitCode }: Failure): boolean {
  return service?.at === "start" && exitCode === 0;
}

function isTool(failure: Failure): boolean {
  return hasFinished(failure) || USAGE.test(outputOf(failure));
}

function says(pattern: RegExp): (failure: Failure) => boolean {
  return (failure) => pattern.test(errorsOf(failure));
}

/**
 * Whether `init` may change `start`. It may not if the user wrote it, if it uses a compose file, or if the install step
 * failed.
 */
function mayChange({ step }: Failure, { place, own }: Given): boolean {
  const isOwn = valueIn(own, ["start"]) !== undefined || valueIn(place, ["start", "compose"]) !== undefined;
  return !isOwn && step !== "install";
}

function lead(subject: string, fits: (failure: Failure) => boolean, changesOf: () => readonly Change[]) {
  return (failure: Failure): readonly Lead[] => {
    const changes = fits(failure) ? changesOf() : [];
    const isUnsolved = (next: Failure) => fits(next) || next.step === "install";
    return changes.length === 0 ? [] : [{ subject, changes, isUnsolved }];
  };
}

function inCopy(given: Given, service: Service): readonly Change[] {
  const start = withStoresInCopy(mapIn(given.place, ["start"]), service.project.files, service.project.stack);
  const title = "a copy of the project whose settings name the stores of the run";
  return start === null
    ? []
    : [changed(given, title, withoutOffer(start, given, service), "for a copy with the run's addresses")];
}

/** Runs the service in a scratch copy, after it ignored its variables and wrote to an SQLite file in its own folder. */
function inScratch(failure: Failure, given: Given, { project, steps }: Service): readonly Change[] {
  const start = mapIn(given.place, ["start"]);
  const copy = unseenDatabaseOf(failure)?.file && scratchCopy(project.files, project.stack?.install);
  const isPlain = isProposed(given, ["command"], steps["command"]) && !String(start["command"]).includes("&&");
  if (!copy || !isPlain || start["beside"] !== undefined) return [];
  const later = ["prepare", "seed", "command"].flatMap((key) =>
    start[key] ? [[key, `${copy.entering} && ${start[key]}`]] : [],
  );
  const migrate = [copy.making, start["migrate"] ?? []].flat().join(" && ");
  return [
    changed(
      given,
      "a copy of the project with its own SQLite file",
      { ...start, migrate, ...Object.fromEntries(later) },
      "",
    ),
  ];
}

/** Goes back to the project's own folder, because a copy lacks the files beside that folder. */
function inProject(given: Given): readonly Change[] {
  const start = withoutRaisedLimit(mapIn(given.place, ["start"]));
  const note = "the service did not start in a copy with a higher rate limit, so raise that limit for the test";
  return start === null ? [] : [noted(given, { title: "the project's own folder", start, note })];
}

function inBuild(given: Given, service: Service): readonly Change[] {
  const start = withStoresInBuild(mapIn(given.place, ["start"]), service.project.files, service.project.stack);
  const title = "a build that opens the stores of the run";
  return start === null
    ? []
    : [changed(given, title, withoutOffer(start, given, service), "instead of the address in the code")];
}

/** Removes the `DATABASE_URL` that `init` added as a guess, if the settings now name the service's real store. */
function withoutOffer(start: Written, { isDatabaseUrlGiven }: Given, { variables }: Service): Written {
  const { DATABASE_URL: _, ...env } = mapIn(start, ["env"]);
  const isRead = variables.some(({ name }) => name === "DATABASE_URL") || isDatabaseUrlGiven;
  const isLed = /\$\{(postgres|mysql|scratch)/.test(JSON.stringify([env, start["files"]]));
  return isLed && !isRead ? { ...start, env } : start;
}

/** Tries the subcommands that the program listed in its usage message. */
function withSubcommands(text: string, given: Given, { steps }: Service): readonly Change[] {
  const start = mapIn(given.place, ["start"]);
  if (!isProposed(given, ["command"], steps["command"])) return [];
  const words = (text.slice(text.search(USAGE)).match(/[\w:-]+/g) ?? []).filter(isSubcommand);
  const listed = ranked([...new Set(words)], (word) => Number(!new RegExp(`^\\s+${word}\\b`, "m").test(text)));
  return listed.slice(0, COMMANDS_MAX).map((word) => {
    const next = { ...start, command: `${start["command"]} ${word}` };
    return noted(given, { title: `its command \`${word}\``, start: next, note: `the program serves with \`${word}\`` });
  });
}

/**
 * A flag from a sample env file may make the program only fill its database and exit. This moves such a flag to
 * `start.prepare`.
 */
function withoutSwitches(given: Given, { variables }: Service): readonly Change[] {
  const start = mapIn(given.place, ["start"]);
  const switches = variables.filter(
    ({ name, value }) => /^(true|yes|on|1)$/i.test(value) && isProposed(given, ["env", name], value),
  );
  return ranked(switches, ({ name }) => Number(!/SEED|MIGRAT|INIT|ONLY/.test(name)))
    .slice(0, SWITCHES_MAX)
    .map(({ name, value }) => {
      const { [name]: _, ...env } = mapIn(start, ["env"]);
      const once = `(export ${name}=${value}; ${start["command"]})`;
      const prepare = [once, start["prepare"]].filter(Boolean).join(" && ");
      const note = `with ${name}=${value} the program ends by itself, so only start.prepare has that switch`;
      return noted(given, { title: `${name} only in start.prepare`, start: { ...start, prepare, env }, note });
    });
}
