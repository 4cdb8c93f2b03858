/**
 * Derives `setup` steps from an OpenAPI document. For example, `POST /payments` supplies the `{id}` in
 * `/payments/{id}/capture`, or a `payment_id` in a body. If a step needs other resources, earlier steps create them.
 */
import { stepsOf } from "../../core/json.ts";
import { onceFor } from "../../core/once-for.ts";
import { withValue } from "../../core/payload-text.ts";
import { isLikelyKey } from "../../http/samples/key-place.ts";
import { isLasting } from "../../http/samples/lasting-resources.ts";
import {
  leavesIn,
  nameAt,
  operationName,
  ranked,
  type Sample,
  snakeName,
  thingIn,
  type Written,
  writtenRequest,
} from "../../http/samples/sample.ts";
import { FUNDS } from "../../model/text/amounts.ts";
import { UUID_CHARACTERS } from "../../model/text/ids.ts";
import { fieldsOf, keyword } from "../../service/openapi/schema.ts";
import { withNewKey } from "../keyless/makers.ts";
import { isAboutAccounts } from "./accounts.ts";
import { bodiesOf } from "./bodies.ts";
import { isDestructive, onlyReads } from "./meaning.ts";
import { successOf, type Write } from "./operations.ts";
import { requestFor } from "./request.ts";

/** Matches fields that may have to be unique, so a second request with the same value may be refused. */
const UNIQUE = /^(name|slug|handle|username|reference|external_?id|sku|email|owner(_?(id|name))?)$/i;
/** Matches the sides of a transfer. These fields refer to an account, although their names do not say so. */
const SIDE = /^(from|to|source|destination|sender|receiver|recipient|payer|payee|debit|credit)_id$/;
const FUNDING = /\/(deposits?|credits?|top-?ups?|funds?)\/?$/i;
/** The amount of funds for a new account. It covers all operations of a run, and fits into a column of ten digits. */
const PLENTY = 1_000_000;
/** Only the first two variants of a setup add funds. The last adds none, because a service may limit them. */
const FUNDED_TURNS = 2;
const DEPTH_MAX = 3;

export interface PlanOptions {
  readonly writes: readonly Write[];
  /** The index of the body variant that each step uses. */
  readonly turn: number;
  readonly mayInvent: boolean;
}

interface Plan extends PlanOptions {
  readonly steps: Map<string, Written>;
  /** The stack of operations whose setup is being planned. It prevents cycles and limits the depth. */
  readonly open: readonly Write[];
}

interface Maker {
  readonly write: Write;
  readonly shape: string;
  /** The suffix of fields that refer to the created object, such as `_payment_id`. */
  readonly idName: string | null;
}

/** Returns null if no other operation creates an object that this one needs. */
export function withSetup(write: Write, body: string, options: PlanOptions): Sample | null {
  const steps = new Map<string, Written>();
  const sample = supplied(write, body, { ...options, steps, open: [] });
  if (steps.size === 0) return null;
  const isShared = !/\$\{(?!key\})/.test(sample.path) && [...steps.keys()].every(isLasting);
  return { ...sample, [isShared ? "setup" : "ownSetup"]: Object.fromEntries(steps) };
}

/**
 * Returns one setup for each operation that creates a resource, with that operation as its last step. Long-lived
 * resources come last.
 */
export function creatingSetups(writes: readonly Write[]): readonly Written[] {
  const makers = makersIn(writes).filter(({ write }) => write.method === "POST" && !isAboutAccounts(write));
  return ranked(makers, ({ write }) => Number(isLasting(thingIn(write.path)))).map(({ write }) => {
    const plan = { writes, turn: 0, mayInvent: true, steps: new Map<string, Written>(), open: [] };
    const request = stepRequest(write, plan);
    return { ...Object.fromEntries(plan.steps), [thingIn(write.path)]: { request } };
  });
}

/** Builds the request for `write`, and adds steps to the plan that create the resources it refers to. */
function supplied(write: Write, body: string, outer: Plan, known: ReadonlyMap<string, string> = new Map()): Sample {
  const plan = { ...outer, open: [...outer.open, write] };
  const makers =
    plan.open.length > DEPTH_MAX ? [] : makersIn(plan.writes).filter((one) => !plan.open.includes(one.write));
  const values = new Map(known);
  for (const { 0: whole, 1: parameter = "", index } of write.path.matchAll(/\/\{([^}]+)\}/g)) {
    if (values.has(parameter) || parameter === write.keyParameter) continue;
    const at = (end: number): readonly Write[] => {
      const shape = shapeOf(write.path.slice(0, end));
      return makers.filter((one) => one.shape === shape).map((one) => one.write);
    };
    const maker = at(index).find(({ method }) => method === "POST");
    const byName = at(index + whole.length).find(creates);
    if (maker !== undefined) values.set(parameter, made(`${thingIn(maker.path)}_id`, maker, parameter, plan));
    else if (byName !== undefined) values.set(parameter, madeByName(byName, plan));
  }
  const filled = leavesIn(body).reduce((text, { pointer, value }) => {
    const field = snakeName(nameAt(pointer));
    const name = field.replace(/(_id)?$/, "_id");
    const isId = name === field || (typeof value === "string" && stepsOf(pointer).length === 1);
    const fitting = makers.filter(({ idName }) => isId && idName !== null && `_${name}`.endsWith(idName));
    const holders = SIDE.test(name) ? makers.filter(({ idName }) => /^_(account|wallet)_id$/.test(idName ?? "")) : [];
    const [maker] = [...ranked(fitting, ({ idName }) => -(idName?.length ?? 0)), ...holders];
    const step = fitting.length > 0 ? name : name.replace(/_id$/, maker?.idName ?? "");
    return maker ? withValue(text, pointer, made(step, maker.write, nameAt(pointer), plan)) : text;
  }, body);
  return requestFor(write, filled, values, plan.mayInvent);
}

/**
 * Caches the operations that create resources. A document can have thousands of operations, and each needs this list.
 */
const makersIn = onceFor((writes: readonly Write[]): readonly Maker[] =>
  writes
    .filter((write) => !isDestructive(write) && !onlyReads(write))
    .map((write) => ({
      write,
      shape: shapeOf(write.path),
      idName: write.method === "POST" && !write.path.includes("{") ? `_${thingIn(write.path)}_id` : null,
    })),
);

/** Adds the step that creates the object to the plan, and returns the placeholder `${name}` for its id. */
function made(name: string, maker: Write, wanted: string, plan: Plan): string {
  const value = `\${${name}}`;
  if (plan.steps.has(name)) return value;
  plan.steps.set(name, { request: stepRequest(maker, plan), ...sourceOf(maker, wanted) });
  const request = plan.turn < FUNDED_TURNS && plan.open.length === 1 ? fundingOf(maker, value, plan) : null;
  if (request !== null) plan.steps.set(name.replace(/(_id)?$/, "_funds"), { request });
  return value;
}

/**
 * The request that pays into a new account. Returns null if the document has none, or if it is the operation under
 * test.
 */
function fundingOf(maker: Write, id: string, plan: Plan): Written | null {
  if (!/^(account|wallet|user|customer|merchant)$/.test(thingIn(maker.path))) return null;
  const below = `${shapeOf(maker.path)}/{}/`;
  for (const write of plan.writes.filter((one) => one.method === "POST" && FUNDING.test(one.path))) {
    const body = withPlenty(bodiesOf(write)[0] ?? "", /amount/i);
    const [, parameter] = /\{([^}]+)\}/.exec(write.path) ?? [];
    const field = leavesIn(body).find(({ pointer }) => new RegExp(`^/${thingIn(maker.path)}_?id$`, "i").test(pointer));
    if (plan.open.includes(write) || (parameter ? !shapeOf(write.path).startsWith(below) : !field)) continue;
    const filled = field ? withValue(body, field.pointer, id) : body;
    return withKey(write, requestFor(write, withUniqueTexts(write, filled), new Map([[parameter ?? "", id]]), true));
  }
  return null;
}

function withPlenty(body: string, names: RegExp): string {
  return leavesIn(body)
    .filter(({ pointer, value }) => names.test(nameAt(pointer)) && /^[\d.]+$/.test(String(value)))
    .reduce(
      (text, { pointer, value }) => withValue(text, pointer, typeof value === "string" ? `${PLENTY}` : PLENTY),
      body,
    );
}

/** Adds a step for an object whose name the client chooses, as in `PUT /ledgers/{name}`. */
function madeByName(maker: Write, plan: Plan): string {
  const [, parameter = ""] = /\{([^}]+)\}\/?$/.exec(maker.path) ?? [];
  const request = stepRequest(maker, plan, new Map([[parameter, "${operation}"]]));
  plan.steps.set(`new_${snakeName(parameter)}`, { request });
  return "${operation}";
}

function creates({ method, operation }: Write): boolean {
  return method !== "PATCH" && /create/i.test(`${operation["operationId"]} ${operation["summary"]}`);
}

function stepRequest(maker: Write, plan: Plan, known?: ReadonlyMap<string, string>): Written {
  const bodies = bodiesOf(maker);
  const funded = bodies.map((one) => withPlenty(one, FUNDS)).find((one, index) => one !== bodies[index]);
  const body = (plan.turn === 0 ? funded : undefined) ?? bodies[plan.turn % bodies.length] ?? "";
  return withKey(maker, supplied(maker, withUniqueTexts(maker, body), plan, known));
}

function withKey({ key }: Write, sample: Sample): Written {
  const place = key !== null && "header" in key ? { header: key.header.toLowerCase() } : key;
  return writtenRequest(withNewKey(sample, place ?? undefined, "${key}"));
}

/** Puts `${key}`, which is new for each step, into fields that may have to be unique. */
function withUniqueTexts({ media }: Write, body: string): string {
  const fixed = fieldsOf(media["schema"], 1).filter(
    (field) => keyword(field, "enum") !== undefined || Number(keyword(field, "maxLength")) < UUID_CHARACTERS,
  );
  return leavesIn(body)
    .filter(
      ({ pointer, value }) => typeof value === "string" && (UNIQUE.test(pointer.slice(1)) || isLikelyKey(pointer)),
    )
    .filter(({ pointer }) => !fixed.some((field) => field.pointer === pointer))
    .reduce(
      (text, { pointer }) => withValue(text, pointer, /mail/i.test(pointer) ? "${key}@example.com" : "${key}"),
      body,
    );
}

/**
 * Finds where the response of `maker` returns the new id: in a field named like `wanted`, in an id field, or in the
 * `Location` header.
 */
function sourceOf(maker: Write, wanted: string): Written {
  const { fields, headers } = successOf(maker, 2);
  const own = operationName(wanted);
  const names = [own, own.replace(/.*-/, ""), "id", `${thingIn(maker.path).replaceAll("_", "-")}-id`, "sid", "uuid"];
  const placeOf = (pointer: string): number => names.indexOf(operationName(nameAt(pointer)));
  const [value] = ranked(
    fields.map(({ pointer }) => pointer).filter((pointer) => placeOf(pointer) >= 0),
    (pointer) => names.length * stepsOf(pointer).length + placeOf(pointer),
  );
  const isLinked = value === undefined && headers.some((name) => /^location$/i.test(name));
  return isLinked ? { header: "location" } : { value: value ?? "/id" };
}

function shapeOf(path: string): string {
  return path.replaceAll(/\{[^}]*\}/g, "{}").replace(/\/$/, "");
}
