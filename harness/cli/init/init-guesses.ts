/** Takes back a guess of `init` that has made a start fail: a variable, a step, or the command. */
import { NO_HOST, upperName } from "../../detect/project/env-values.ts";
import { isShownAddress, type Variable } from "../../detect/project/variables.ts";
import type { Given } from "../../detect/proposal/proposal.ts";
import type { Written } from "../../detect/sample.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Service } from "./init-project.ts";
import { blockNotes } from "./init-sandbox.ts";

export interface Retraction {
  /** The name of the variable, or the key of `start`. */
  readonly subject: string;
  readonly title: string;
  readonly given: Given;
}

const STEPS = [
  ["migrate", "without the migration", "Check that the service creates the same tables"],
  ["prepare", "without start.prepare", "Check that the service has the data that it needs"],
] as const;
const NO_FILE = /cannot find module|no such file/i;

/** `text`: the message of the failure, with the last lines of the process. */
export function retractions(text: string, given: Given, service: Service): readonly Retraction[] {
  return [withoutVariables, withoutStep, withOtherCommands].flatMap((find) => find(text, given, service));
}

/** Settings often have the name of their variable in small letters. */
export function namesVariable(text: string, name: string): boolean {
  return text.split(/\W+/).some((word) => word === name || (name.includes("_") && word.toUpperCase() === name));
}

function withoutVariables(text: string, given: Given, service: Service): readonly Retraction[] {
  const start = mapIn(given.place, ["start"]);
  const log = text.replace(/.*/, "");
  return service.variables
    .filter(({ name, value }) => namesVariable(log, name) && isProposed(given, ["env", name], value))
    .filter((variable) => !isShield(variable, service))
    .map(({ name }) => {
      const { [name]: _, ...env } = mapIn(start, ["env"]);
      const note = `the service failed with the value that init chose for ${name}, so the file does not set it`;
      return { subject: name, title: `without ${name}`, given: noted(given, { ...start, env }, note) };
    });
}

/** Without this variable, the service would use the developer's value, or a server that is not one of the run. */
function isShield({ name, value, replaces }: Variable, { hidden }: Service): boolean {
  const upper = upperName(name);
  const isInherited =
    replaces !== undefined || name in process.env || hidden.some((one) => upperName(one.name) === upper);
  return isInherited || value.includes("${") || (value.includes(NO_HOST) && !isShownAddress(upper));
}

/** A script may be out of use, because the service creates its tables or its data by itself. */
function withoutStep(text: string, given: Given, { steps }: Service): readonly Retraction[] {
  const [subject, title, advice] = STEPS.find(([name]) => text.startsWith(`start.${name}`)) ?? [];
  if (subject === undefined || title === undefined || !isProposed(given, [subject], steps[subject])) return [];
  const { [subject]: step, ...rest } = mapIn(given.place, ["start"]);
  const isNeeded = subject === "migrate" && (rest["prepare"] !== undefined || String(step).includes("${scratch}"));
  if (isNeeded || blockNotes(given).length > 0) return [];
  return [
    { subject, title, given: noted(given, rest, `\`${step}\` failed, so the file has no start.${subject}. ${advice}`) },
  ];
}

function withOtherCommands(text: string, given: Given, { steps, project }: Service): readonly Retraction[] {
  const { command = "", otherCommands = [] } = project.stack ?? {};
  const start = mapIn(given.place, ["start"]);
  const whole = String(start["command"]);
  const paths = command.split(" ").filter((word) => /\w[./]\w/.test(word));
  const lines = text.split("\n").filter((line) => NO_FILE.test(line));
  const missing = paths.find((path) => lines.some((line) => line.includes(path.replace(/^\.\//, ""))));
  if (missing === undefined || !isProposed(given, ["command"], steps["command"]) || !whole.includes(command)) return [];
  return otherCommands.map((other) => ({
    subject: "command",
    title: `\`${other}\``,
    given: noted(
      given,
      { ...start, command: whole.replace(command, () => other) },
      `\`${command}\` found no ${missing}, so start.command is another script of the project`,
    ),
  }));
}

/** `start` still has the value that `init` proposed there, and the user's file has none. */
function isProposed({ place, own }: Given, path: readonly string[], proposed: unknown): boolean {
  const at = ["start", ...path];
  return proposed !== undefined && valueIn(place, at) === proposed && valueIn(own, at) === undefined;
}

function noted(given: Given, start: Written, note: string): Given {
  return { ...given, place: { ...given.place, start }, notes: [...(given.notes ?? []), note] };
}
