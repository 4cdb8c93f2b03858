/** Validates `related`. Each member of a group must exist, and must refer to the object that the group shares. */
import { isMap, stepsOf } from "../../core/json.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { namesIn } from "../../core/placeholder.ts";
import { GROUP_LISTS } from "../../model/target/related.ts";
import { type Json, listIn, mapIn, type Path, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";
import {
  groupNamesIn,
  groupsWith,
  meetsOnlyItself,
  membersOf,
  pathOfMember,
  SECTIONS,
  setupOfGroup,
  valuesOfSetup,
} from "../related-groups.ts";

/**
 * Five members have 120 orders. A race has a lower limit, because it also runs the orders of each subset of its
 * members.
 */
const MEMBERS_MAX = { same: 5, inOrder: 5, race: 4 };
const MARKER = "operation";

export function relatedRules(file: Json): readonly Mistake[] {
  const groups = groupNamesIn(file).filter((group) => isMap(valueIn(file, ["related", group])));
  return [
    ...groups.flatMap((group) => {
      const ofLists = listRules(file, group);
      return ofLists.length > 0 ? ofLists : objectRules(file, group);
    }),
    ...loneReads(file),
  ];
}

function listRules(file: Json, group: string): readonly Mistake[] {
  const [kind, other] = GROUP_LISTS.filter((one) => valueIn(file, ["related", group, one]) !== undefined);
  if (kind === undefined || other !== undefined) {
    const problem =
      kind === undefined
        ? "found none of `same`, `inOrder`, and `race`, expected one of them, such as `same: [return-page, payment-succeeded]`"
        : `found both \`${kind}\` and \`${other}\`, expected one of them: make two groups`;
    return [{ path: ["related", group], isName: true, problem }];
  }
  const path = ["related", group, kind];
  // Skip a value that is not a list, because schema validation reports it.
  if (!Array.isArray(valueIn(file, path))) return [];
  const names = listIn(file, path);
  const known = SECTIONS.flatMap((section) => Object.keys(mapIn(file, [section])));
  const ofNames = names.flatMap((name, index) => {
    const isRepeated = kind !== "race" && names.indexOf(name) < index;
    const problem = typeof name === "string" && problemOfName(name, known, isRepeated);
    return problem ? { path: [...path, index], problem } : [];
  });
  const others = known.filter((name) => !names.includes(name));
  const fix =
    kind === "race"
      ? "add the request that competes with it, or write its name twice"
      : others.length > 0
        ? `add another message about the same object, such as ${others[0]}`
        : "describe another message about the same object under `deliveries` or `operations`, and add its name";
  const amount = names.length === 1 ? "1 member" : `${names.length} members`;
  const isDelivery = (name: unknown): boolean => valueIn(file, ["deliveries", String(name)]) !== undefined;
  const hasSetup = Object.keys(setupOfGroup(file, group)).length > 0;
  const least = kind === "same" && names.length === 1 && (hasSetup || !names.some(isDelivery)) ? 1 : 2;
  return [
    ...(names.length < least ? [{ path, problem: `found ${amount}, expected at least 2: ${fix}` }] : []),
    ...(names.length > MEMBERS_MAX[kind]
      ? [
          {
            path,
            problem: `found ${amount}, expected at most ${MEMBERS_MAX[kind]}, since every order is run: split the group`,
          },
        ]
      : []),
    ...ofNames,
  ];
}

function problemOfName(name: string, known: readonly string[], isRepeated: boolean): string | null {
  if (isRepeated) return `found ${found(name)} twice, expected each member once: Idemproof sends the repeats itself`;
  const count = known.filter((one) => one === name).length;
  if (count > 1)
    return `found ${found(name)} under both \`operations\` and \`deliveries\`, expected one: rename the other`;
  if (count === 1) return null;
  return `found the unknown name ${found(name)}, expected one from \`operations\` or \`deliveries\`: ${known.join(", ")}${suggestion(name, known)}`;
}

/**
 * Each member must name the group's object. Each trial creates a new object, but a member that names none would use the
 * same one every time.
 */
function objectRules(file: Json, group: string): readonly Mistake[] {
  const steps = setupOfGroup(file, group);
  const shared = [MARKER, ...valuesOfSetup(steps)];
  const ofCallers = Object.keys(mapIn(file, ["callers"])).map((name) => mapIn(file, ["callers", name, "setup"]));
  const values = [steps, ...ofCallers].flatMap(valuesOfSetup);
  const known = [MARKER, ...values, "key", "message"];
  const list = shared.map((name) => `\${${name}}`).join(" or ");
  const paths = [...new Set(membersOf(file, group))].flatMap((member) => [pathOfMember(file, member) ?? []]);
  const read = ["related", group, "read"];
  const users = [...paths, ...(valueIn(file, read) === undefined ? [] : [read])].map((path) => ({
    path,
    names: namesAt(file, path),
  }));
  const hasMarkedSetup = namesIn(JSON.stringify(steps)).includes(MARKER);
  const [ofSetup] = users.flatMap(({ names }) => names.filter((name) => name in steps));
  // If none of several requests names an object, they are assumed to process whatever their setup has made due.
  const takeWhatIsDue =
    hasMarkedSetup &&
    listIn(file, ["related", group, "same"]).length > 1 &&
    paths.every((path) => path[0] === "operations" && !namesAt(file, path).some((name) => shared.includes(name)));
  const isScheduled = (path: Path): boolean =>
    (takeWhatIsDue && path !== read) || Boolean(valueIn(file, [...path, "scheduled"]));
  return users.flatMap(({ path, names }) => {
    const unknown = names.find((name) => !known.includes(name));
    const own = names.filter((name) => shared.includes(name));
    const problems = [
      unknown !== undefined &&
        `found \${${unknown}}, which is not defined, expected ${list}, or a step of that name in related.${group}.setup${suggestion(unknown, shared)}`,
      own.length === 0 &&
        namesIn(JSON.stringify(valueIn(file, [...path, "body"]) ?? "")).some((name) => name in steps) &&
        "found the shared object only in the field of `id`, which gets a new value for each message. If the sender has no other id, write `id: { header: x-event-id }`",
      own.length === 0 &&
        !isScheduled(path) &&
        `found no shared object, expected ${list} in its path or body: all members of related.${group} must be about one object${paths.length === 1 ? ". If it handles whatever is due, add `scheduled: true`" : ""}`,
      ofSetup !== undefined &&
        !isScheduled(path) &&
        !hasMarkedSetup &&
        own.every((name) => name === MARKER) &&
        `found no shared object: it has \${operation}, which related.${group}.setup never sends. Expected \${${ofSetup}} here too, or \${operation} in the setup`,
    ];
    const problem = problems.find((one) => one !== false);
    return problem === undefined ? [] : { path, isName: true, problem };
  });
}

/**
 * Returns the placeholders in a request or message. Those in the message id are excluded, because it names no object.
 */
export function namesAt(file: Json, path: Path): readonly string[] {
  const value = valueIn(file, path);
  if (!isMap(value)) return namesIn(String(value));
  const { request = value, id } = value;
  const { webhook, path: url, headers, body } = isMap(request) ? request : value;
  const idHeader = String(valueIn(id, ["header"])).toLowerCase();
  const others = Object.entries(mapIn(headers, [])).filter(([name]) => name.toLowerCase() !== idHeader);
  const names = [...namesIn(JSON.stringify([webhook, url, others, body]))];
  const ofId = typeof id === "string" ? namesIn(String(valueIn(body, stepsOf(id)))) : [];
  for (const name of ofId) names.splice(names.indexOf(name), 1);
  return names;
}

function loneReads(file: Json): readonly Mistake[] {
  return Object.keys(mapIn(file, ["operations"])).flatMap((name) => {
    const path = ["operations", name, "request", "method"];
    if (valueIn(file, path) !== "GET" || groupsWith(file, name).length > 0 || meetsOnlyItself(file, name)) return [];
    // Stay silent if a group has a misspelt member, because that mistake is reported at the group.
    if (groupNamesIn(file).some((group) => listRules(file, group).length > 0)) return [];
    const problem = `found "GET", expected POST, PUT, PATCH, or DELETE. A GET needs \`once\` or \`scheduled\`, or must be a member of a group, as in \`related: { order-paid: { same: [${name}, <delivery>] } }\``;
    return { path, problem };
  });
}
