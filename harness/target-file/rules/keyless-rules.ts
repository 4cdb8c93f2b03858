/** Rules for `once`, `scheduled`, `caller`, and `winners`. */

import { isMap } from "../../core/json.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { type Json, listIn, mapIn, type Path, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";
import { groupNamesIn, groupsWith, membersOf, sharedStepsOf } from "../related-groups.ts";
import { namesAt, relatedRules } from "./related-rules.ts";

const MARKER = "operation";

export function keylessRules(file: Json): readonly Mistake[] {
  const operations = Object.keys(mapIn(file, ["operations"])).filter((one) =>
    isMap(valueIn(file, ["operations", one])),
  );
  return [
    ...operations.flatMap((name) => [
      ...at(["operations", name, "once"], onceProblem(file, name)),
      ...at(["operations", name, isCommand(file, name) ? "command" : "scheduled"], scheduledProblem(file, name)),
      ...at(["operations", name, "caller"], callerProblem(file, name)),
      ...at(["related", name], nameProblem(file, name)),
    ]),
    ...groupNamesIn(file).flatMap((group) => [
      ...at(["related", group, "winners"], winnersProblem(file, group)),
      ...deliveriesInRace(file, group),
    ]),
  ];
}

function at(path: Path, problem: string | null): readonly Mistake[] {
  return problem === null ? [] : [{ path, problem }];
}

function isCommand(file: Json, name: string): boolean {
  return valueIn(file, ["operations", name, "command"]) !== undefined;
}

function stepsOf(file: Json, name: string): readonly string[] {
  return [...new Set([...Object.keys(mapIn(file, ["operations", name, "setup"])), ...sharedStepsOf(file, name)])];
}

function onceProblem(file: Json, name: string): string | null {
  const { once, scheduled } = mapIn(file, ["operations", name]);
  if (typeof once !== "string" || isCommand(file, name)) return null;
  if (scheduled)
    return "found `scheduled` too, expected one of the two: `once` is about one object, and a scheduled run handles whatever is due";
  const steps = stepsOf(file, name);
  const used = namesAt(file, ["operations", name]);
  if (once !== MARKER && !steps.includes(once)) {
    const named = steps.filter((step) => used.includes(step));
    const fix =
      steps.length === 0
        ? `add the request that makes the object as operations.${name}.setup.<step>, or write \`once: operation\` if \${operation} names the object`
        : `write \`once: ${named.at(-1) ?? steps.at(-1)}\``;
    return `found ${found(once)}, expected the name of a step of \`setup\`: ${fix}`;
  }
  // The request need not use the step's value if both identify the object by `${operation}`.
  const isByMarker = used.includes(MARKER) && namesAt(file, ["operations", name, "setup", once]).includes(MARKER);
  if (used.includes(once) || isByMarker) return null;
  return `found no \${${once}} in the request, expected it in its path, headers, or body. If the request handles whatever is due, write \`scheduled: true\` instead`;
}

function scheduledProblem(file: Json, name: string): string | null {
  const { once, scheduled } = mapIn(file, ["operations", name]);
  if (scheduled !== true || once !== undefined) return null;
  const group = groupsWith(file, name).find((one) => listIn(file, ["related", one, "same"]).length !== 1);
  if (group !== undefined)
    return `found it in related.${group}, expected no other members: Idemproof repeats a scheduled run itself, and overlaps those that have the same \`setup\``;
  if (stepsOf(file, name).length > 0) return null;
  return `found no \`setup\`, expected the requests that make an item due, such as \`setup: { invoice: { request: { path: /invoices, body: { note: "\${operation}" } } } }\``;
}

function callerProblem(file: Json, name: string): string | null {
  const { caller, once, scheduled } = mapIn(file, ["operations", name]);
  if (typeof caller !== "string") return null;
  const known = Object.keys(mapIn(file, ["callers"]));
  if (!known.includes(caller)) {
    const fix =
      known.length > 0
        ? `${known.join(", ")}${suggestion(caller, known)}`
        : `add \`callers: { ${caller}: { headers: … } }\``;
    return `found the unknown name ${found(caller)}, expected one from \`callers\`: ${fix}`;
  }
  // Stay silent if a group has a misspelt member, because that mistake is reported at the group.
  const isMistyped =
    relatedRules(file).length > 0 || groupNamesIn(file).some((one) => membersOf(file, one).length === 0);
  if (once !== undefined || scheduled || isMistyped || groupsWith(file, name).length > 0) return null;
  return "found it on an operation with a key, which every caller sends: remove it, or add the operation to a group with `race`";
}

/**
 * Rejects a group with the name of a `once` or `scheduled` operation, because that operation already gets a group with
 * its name.
 */
function nameProblem(file: Json, name: string): string | null {
  const { once, scheduled } = mapIn(file, ["operations", name]);
  if ((once === undefined && !scheduled) || valueIn(file, ["related", name]) === undefined) return null;
  if (listIn(file, ["related", name, "same"]).join() === name) return null;
  return `found the name of operations.${name}, expected another one: rename the group`;
}

function winnersProblem(file: Json, group: string): string | null {
  const { winners, race } = mapIn(file, ["related", group]);
  if (typeof winners !== "number") return null;
  if (race === undefined)
    return "found no `race` beside it, expected one: remove `winners`, or list the members under `race`";
  if (!Array.isArray(race) || winners <= race.length) return null;
  return `found ${winners}, expected at most ${race.length}, the number of members in \`race\``;
}

function deliveriesInRace(file: Json, group: string): readonly Mistake[] {
  return listIn(file, ["related", group, "race"]).flatMap((member, index) =>
    valueIn(file, ["deliveries", String(member)]) === undefined
      ? []
      : at(
          ["related", group, "race", index],
          `found the delivery ${found(member)}, expected an operation: a sender repeats what is refused. Use \`same\` or \`inOrder\` for deliveries`,
        ),
  );
}
