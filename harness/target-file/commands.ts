/** Operations with a `command`: their rules, and the request that stands in for the one that they lack. */
import { namesIn } from "../core/placeholder.ts";
import { RUN } from "../model/target/command.ts";
import type { TargetFile, TargetOperation } from "../model/target/target.ts";
import { operation as operationSchema } from "../model/target/target-operation.ts";
import { usesCompose } from "./compose-rules.ts";
import { isMap, type Json, mapIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";
import { namesForBodies } from "./placeholder-rules.ts";

/** A command is always scheduled. Beside `once`, that would be a second mistake. */
export function withScheduledCommands(value: unknown): unknown {
  return withCommands(value, (one) => (one["once"] === undefined ? { scheduled: true, ...one } : one));
}

/** For the schema, which asks every operation for a request. */
export function withAnyRequests(value: unknown): unknown {
  return withCommands(value, (one) => ({ ...one, request: { path: "/" } }));
}

function withCommands(value: unknown, change: (operation: Json) => Json): unknown {
  if (!isMap(value) || !isMap(value["operations"])) return value;
  const operations = Object.entries(value["operations"]).map(([name, one]) => [
    name,
    isMap(one) && one["command"] !== undefined ? change(one) : one,
  ]);
  return { ...value, operations: Object.fromEntries(operations) };
}

/** Whatever shows the request of such an operation then shows its command. */
export function withCommandsAsRequests(file: TargetFile): TargetFile {
  const method = RUN as TargetOperation["request"]["method"];
  const operations = Object.entries(file.operations).map(([name, one]) => [
    name,
    one.command === undefined ? one : { ...one, request: { method, path: one.command } },
  ]);
  return { ...file, operations: Object.fromEntries(operations) };
}

/** Paths start at the operation. */
export function commandRules(file: Json, name: string): readonly Mistake[] {
  const operation = mapIn(file, ["operations", name]);
  const allowed = ["command", "setup", ...(operation["scheduled"] === false ? [] : ["scheduled"])];
  // The schema reports an unknown key.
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
