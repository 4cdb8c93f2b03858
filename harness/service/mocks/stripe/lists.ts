/** Stripe's lists: newest first, in pages, and without the lag of a search (https://docs.stripe.com/api/pagination). */
import { invalid } from "./errors.ts";
import { type Fields, type Kind, pathOf, type StripeObject } from "./kinds.ts";
import type { StripeObjects, Term } from "./objects.ts";
import type { Params } from "./params.ts";

const PAGE = { usual: 10, most: 100 };
/** The filters of all kinds of lists. Each route accepts only those of its own kind. */
const FILTERS = [
  ...["customer", "payment_intent", "charge", "email", "transfer_group", "destination"],
  ...["subscription", "status", "type"],
];

export function listOfKind(objects: StripeObjects, kind: Kind, params: Params): Fields {
  const { starting_after: after, ending_before: before } = params;
  if (after && before) throw invalid("ending_before", "You may only specify one of: starting_after, ending_before.");
  const terms = FILTERS.flatMap((name): Term[] =>
    params[name] && params[name] !== "all" ? [[name, params[name]]] : [],
  );
  const tests = terms.map(testOf);
  const hidesCanceled = kind === "subscription" && params["status"] === undefined;
  const [from, until] = spanIn(params["created"]);
  const limit = limitIn(params);
  const found: StripeObject[] = [];
  const cursor = before || after ? String(before || after) : undefined;
  for (const object of objects.listed(kind, terms, cursor, Boolean(before))) {
    const created = Number(object["created"]);
    if (found.length > limit || (before ? created > until : created < from)) break;
    if (hidesCanceled && object["status"] === "canceled") continue;
    if (created >= from && created <= until && tests.every((test) => test(object))) found.push(object);
  }
  const data = found.slice(0, limit);
  return { object: "list", url: pathOf(kind), has_more: found.length > limit, data: before ? data.reverse() : data };
}

/**
 * Returns the predicate for a list filter. The status `ended` means canceled, because no subscription expires in the
 * mock. An event type may have wildcards.
 */
function testOf([name, value]: Term): (object: StripeObject) => boolean {
  if (name === "status" && value === "ended") return ({ status }) => status === "canceled";
  if (name !== "type") return (object) => object[name] === value;
  const parts = String(value).split("*");
  const pattern = new RegExp(`^${parts.map((part) => part.replace(/\W/g, "\\$&")).join(".*")}$`);
  return ({ type }) => pattern.test(String(type));
}

export function limitIn({ limit }: Params): number {
  return Math.min(PAGE.most, Math.max(1, Number(limit ?? PAGE.usual)));
}

/** The first and the last second that a `created` filter allows. */
function spanIn(created: unknown): readonly [number, number] {
  const bounds =
    typeof created === "object" || created === undefined ? Object(created) : { gte: created, lte: created };
  for (const [name, value] of Object.entries(bounds))
    if (!/^[gl]te?$/.test(name) || !/^\d+$/.test(String(value)))
      throw invalid("created", `Invalid created[${name}]: ${value}`, "parameter_invalid_integer");
  const { gt = -Infinity, gte = -Infinity, lt = Infinity, lte = Infinity } = bounds;
  return [Math.max(Number(gt) + 1, Number(gte)), Math.min(Number(lt) - 1, Number(lte))];
}
