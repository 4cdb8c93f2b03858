/**
 * Validates the `setup` steps of callers, operations, deliveries, and groups, and the placeholders that those steps
 * define.
 */
import { isPattern } from "../../core/field.ts";
import { isMap } from "../../core/json.ts";
import { namesIn } from "../../core/placeholder.ts";
import { stepCommandProblems } from "../commands.ts";
import { type Json, mapIn, type Path, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { membersOf, pathOfMember } from "../related-groups.ts";

const TAKEN: readonly string[] = ["operation", "key"];

export function setupRules(file: Json): readonly Mistake[] {
  const callers = Object.keys(mapIn(file, ["callers"])).map((name) => ["callers", name]);
  const [operations = [], deliveries = [], groups = []] = ["operations", "deliveries", "related"].map((section) =>
    Object.keys(mapIn(file, [section])).map((name) => [section, name]),
  );
  const ofCallers = callers.flatMap((caller) => stepsOf(file, caller));
  const needed = operations.flatMap((operation) =>
    usedAt(file, operation).filter((name) => ofCallers.includes(name) && !stepsOf(file, operation).includes(name)),
  );
  return [
    ...callers.flatMap((caller) => [
      ...missing(file, caller, needed),
      ...stepRules(file, caller, ofCallers, needed),
      ...loginAddress(file, caller),
    ]),
    ...[...operations, ...deliveries].flatMap((owner) => stepRules(file, owner, stepsOf(file, owner), [])),
    ...groups.flatMap((group) => stepRules(file, group, stepsOf(file, group), usedByMembers(file, group))),
  ];
}

function stepsOf(file: Json, owner: Path): readonly string[] {
  return Object.keys(mapIn(file, [...owner, "setup"]));
}

function usedAt(file: Json, path: Path): readonly string[] {
  return [...new Set(namesIn(JSON.stringify(mapIn(file, path))))].filter((name) => !TAKEN.includes(name));
}

function usedByMembers(file: Json, [, group]: Path): readonly string[] {
  return membersOf(file, String(group)).flatMap((member) => usedAt(file, pathOfMember(file, member) ?? ["related"]));
}

function missing(file: Json, caller: Path, needed: readonly string[]): readonly Mistake[] {
  return [...new Set(needed)]
    .filter((name) => !stepsOf(file, caller).includes(name))
    .map((name) => ({
      path: caller,
      isName: true,
      problem: `found no setup.${name}, expected it: every caller sends the operation that has \${${name}}`,
    }));
}

/**
 * `made` lists the placeholders that a step may use only after an earlier step has defined them. `needed` lists those
 * that requests outside `owner` use.
 */
function stepRules(file: Json, owner: Path, made: readonly string[], needed: readonly string[]): readonly Mistake[] {
  const steps = stepsOf(file, owner);
  const used = [...needed, ...usedAt(file, owner)];
  return steps.flatMap((name, index) => {
    const path = [...owner, "setup", name];
    const early = usedAt(file, path).filter((one) => made.includes(one) && !steps.slice(0, index).includes(one));
    const step = mapIn(file, path);
    const problems = [
      ...(step["command"] === undefined ? [] : stepCommandProblems(file, owner, step)),
      problemOf(name, step, used.includes(name)),
      ...early.map((one) => `found \${${one}}, expected setup.${one} before this request`),
    ];
    return problems.flatMap((problem) => (problem === null ? [] : { path, isName: true, problem }));
  });
}

function problemOf(name: string, step: Json, isUsed: boolean): string | null {
  if (TAKEN.includes(name)) return `found the name ${name}, expected another one: Idemproof fills in \${${name}}`;
  const { value, header } = step;
  if (header !== undefined && typeof value === "string" && !isPattern(value))
    return "found a pointer as value beside header, expected one of them, or a pattern for the header such as order=(\\w+)";
  if ((value ?? header) === undefined)
    return isUsed ? `found no value, expected one such as /id: a request has \${${name}}` : null;
  if (!name.includes("-")) return null;
  return `found the name ${name}, expected ${name.replaceAll("-", "_")}: such a name cannot have a dash`;
}

function loginAddress(file: Json, caller: Path): readonly Mistake[] {
  const path = [...caller, "login", "request"];
  const request = valueIn(file, path);
  if (!isMap(request) || "path" in request !== "url" in request) return [];
  const found = "path" in request ? "path and url" : "no path";
  return [
    { path, isName: true, problem: `found ${found}, expected a path of the service, or the url of another server` },
  ];
}
