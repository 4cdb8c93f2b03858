/** Validates operations that have a `command`, and gives them a placeholder request. */

import { isMap } from "../core/json.ts";
import { namesIn } from "../core/placeholder.ts";
import { RUN } from "../model/target/command.ts";
import type { TargetFile, TargetOperation } from "../model/target/target.ts";
import { operation as operationSchema } from "../model/target/target-operation.ts";
import { type Json, mapIn, type Path } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";
import { usesCompose } from "./rules/compose-rules.ts";
import { namesForBodies } from "./rules/placeholder-rules.ts";

/** Marks commands as scheduled, except those with `once`, where that would cause a second validation error. */
export function withScheduledCommands(value: unknown): unknown {
  return withCommands(value, (one) => (one["once"] === undefined ? { scheduled: true, ...one } : one));
}

/** Adds a placeholder request to each command, because the schema requires one for every operation and step. */
export function withAnyRequests(value: unknown): unknown {
  const withRequest = (one: Json): Json => ({ ...one, request: { path: "/" } });
  const withSteps = (one: Json): Json => withEach(one, "setup", isCommand, withRequest);
  const file = withCommands(value, withRequest);
  return isMap(file) ? withEach(file, "operations", () => true, withSteps) : file;
}

function withCommands(value: unknown, change: (operation: Json) => Json): unknown {
  return isMap(value) ? withEach(value, "operations", isCommand, change) : value;
}

function isCommand(one: Json): boolean {
  return one["command"] !== undefined;
}

function withEach(owner: Json, key: string, isMeant: (one: Json) => boolean, change: (one: Json) => Json): Json {
  const all = owner[key];
  if (!isMap(all)) return owner;
  const changed = Object.entries(all).map(([name, one]) => [name, isMap(one) && isMeant(one) ? change(one) : one]);
  return { ...owner, [key]: Object.fromEntries(changed) };
}

/** Uses the command as the request's path, so that any output that shows the request shows the command. */
export function withCommandsAsRequests(file: TargetFile): TargetFile {
  const method = RUN as TargetOperation["request"]["method"];
  const operations = Object.entries(file.operations).map(([name, one]) => [
    name,
    one.command === undefined ? one : { ...one, request: { method, path: one.command } },
  ]);
  return { ...file, operations: Object.fromEntries(operations) };
}

/** The paths of the mistakes are relative to the operation. */
export function commandRules(file: Json, name: string): readonly Mistake[] {
  const operation = mapIn(file, ["operations", name]);
  const allowed = ["command", "setup", ...(operation["scheduled"] === false ? [] : ["scheduled"])];
  // Skip unknown keys, because the schema reports them.
  const others = Object.keys(operation).filter((key) => key in operationSchema.shape && !allowed.includes(key));
  const problems = [problemOfStart(file), ...placeholderProblems(file, name, String(operation["command"]))];
  return [
    ...others.map((key) => ({ path: [key], isName: true, problem: problemOfKey(key) })),
    ...problems.flatMap((problem) => (problem === null ? [] : { path: ["command"], problem })),
  ];
}

function problemOfKey(key: string): string {
  if (key === "request") return "found both `request` and `command`, expected one of them: make two operations";
  const why = key === "success" ? "exit code 0 is its success" : "a command is a scheduled run, and sends no request";
  return `found \`${key}\` beside \`command\`, expected only \`setup\` there: ${why}. Remove \`${key}\``;
}

function problemOfStart(file: Json): string | null {
  const route = "give the run a route, and write `request` with `scheduled: true`";
  if (usesCompose(file))
    return `found a command and \`start.compose\`, expected \`start.command\`: Idemproof runs no command inside a stack. Or ${route}`;
  if (file["start"] !== undefined) return null;
  return `found a command and no \`start\`, expected \`start\` instead of \`urls\`: a command runs with \`start.env\`. Or ${route}`;
}

function placeholderProblems(file: Json, name: string, command: string): readonly string[] {
  return [...new Set(namesIn(command))].map((one) => {
    const fix = namesForBodies(file, name).includes(one)
      ? "a run handles whatever is due, so remove it and let `setup` make an item due"
      : `it gets the variables of start.env, so write one such as $${/^[A-Z_\d]+$/.test(one) ? one : "DATABASE_URL"}`;
    return `found \${${one}}, expected no placeholder in a command: ${fix}`;
  });
}

/** Validates a setup step that has a `command`. */
export function stepCommandProblems(file: Json, owner: Path, step: Json): readonly string[] {
  const { once, scheduled } = mapIn(file, owner);
  if (owner[0] !== "operations" || (once === undefined && !scheduled))
    return [
      "found a `command`, expected a `request`: only the setup of an operation with `once` or `scheduled` runs commands",
    ];
  if (file["start"] === undefined || usesCompose(file))
    return [
      "found a `command` and no `start.command`, expected a `request`: a command runs with `start.env`, outside of any stack",
    ];
  return [
    ...["request", "header", "follow"]
      .filter((key) => key in step)
      .map((key) => `found \`${key}\` beside \`command\`, expected only one of them`),
    // Reject all other placeholders, because a value from the service must never reach a shell.
    ...[...new Set(namesIn(String(step["command"])))]
      .filter((name) => name !== "operation")
      .map(
        (name) =>
          `found \${${name}}, expected only \${operation} in a command: it gets the variables of start.env, such as $DATABASE_URL`,
      ),
  ];
}
