/** Stripe's search and its query language (https://docs.stripe.com/search). */
import { invalid, missing } from "./errors.ts";
import type { Fields, Kind, StripeObject } from "./kinds.ts";
import { limitIn } from "./lists.ts";
import type { StripeObjects, Term } from "./objects.ts";
import { type Params, valueAt } from "./params.ts";

const CLAUSES_MAX = 10;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`;
/** Matches one clause, such as `AND -metadata['order']:'7'`. */
const CLAUSE = new RegExp(
  String.raw`\s*(?:(AND|OR)\s+)?(-?)([\w.]+)(?:\[(${QUOTED})\])?\s*(>=|<=|[:~<>=])\s*(${QUOTED}|[^\s"']+)\s*`,
  "giy",
);

const FIELDS: Partial<Record<Kind, RegExp>> = {
  payment_intent: /^(amount|created|currency|customer|status|metadata\..+)$/s,
  charge: /^(amount|created|currency|customer|status|metadata\..+|disputed|refunded)$/s,
  customer: /^(created|email|name|phone|metadata\..+)$/s,
};

interface Clause {
  readonly joiner: string;
  readonly isNegated: boolean;
  /** The field to search, such as `metadata.order`. */
  readonly field: string;
  readonly operator: string;
  /** The value in lower case, or null to match an empty field. */
  readonly value: string | null;
}

export function searchOfKind(objects: StripeObjects, kind: Kind, params: Params): Fields {
  const { query, page } = params;
  if (typeof query !== "string") throw missing("query");
  const clauses = clausesIn(query);
  const isAny = clauses.at(-1)?.joiner === "OR";
  const problem = problemOf(query, clauses, isAny);
  if (problem !== null) throw invalid("query", problem);
  const exact = clauses.filter((one) => !isAny && !one.isNegated && one.operator === ":" && one.value !== null);
  const terms = exact.map(({ field, value }): Term => [field, value]);
  const limit = limitIn(params);
  const found: StripeObject[] = [];
  for (const { object, seen } of objects.searched(kind, terms, page ? String(page) : undefined)) {
    const holds = (clause: Clause): boolean => matches(clause, seen) !== clause.isNegated;
    if ((isAny ? clauses.some(holds) : clauses.every(holds)) && found.push(object) > limit) break;
  }
  const data = found.slice(0, limit);
  const next = found.length > limit ? data.at(-1)?.id : null;
  return { object: "search_result", url: `/v1/${kind}s/search`, has_more: next !== null, next_page: next, data };
}

/** The fields of a query by which this mock cannot search. */
export function unknownFieldsIn(kind: Kind, query: unknown): readonly string[] {
  return clausesIn(String(query ?? "")).flatMap(({ field }) => (FIELDS[kind]?.test(field) ? [] : field));
}

function clausesIn(query: string): readonly Clause[] {
  return [...query.matchAll(CLAUSE)].map(([, joiner = "AND", sign, field = "", name, operator = "", value = ""]) => ({
    joiner: joiner.toUpperCase(),
    isNegated: sign === "-",
    field: name === undefined ? field : `${field}.${unquoted(name)}`,
    operator,
    value: /^null$/i.test(value) ? null : unquoted(value).toLowerCase(),
  }));
}

function unquoted(text: string): string {
  return /^["']/.test(text) ? text.slice(1, -1).replaceAll(/\\(.)/g, "$1") : text;
}

function problemOf(query: string, clauses: readonly Clause[], isAny: boolean): string | null {
  if (clauses.length === 0 || query.replaceAll(CLAUSE, "") !== "") return "We were unable to parse your search query.";
  if (clauses.length > CLAUSES_MAX) return `A query can have at most ${CLAUSES_MAX} clauses.`;
  if (clauses.slice(1).some(({ joiner }) => (joiner === "OR") !== isAny)) return "A query cannot combine AND and OR.";
  const bad = clauses.find(({ field, operator, value }) =>
    operator === "~"
      ? !["email", "name", "phone"].includes(field) || (value ?? "").length < 3
      : operator !== ":" && !(["amount", "created"].includes(field) && /^\d+$/.test(value ?? "")),
  );
  return bad === undefined ? null : `The field ${bad.field} does not support ${bad.operator} with this value.`;
}

function matches({ field, operator, value }: Clause, object: Fields): boolean {
  const found = searchedValue(object, field) ?? "";
  if (value === null || found === "") return value === null && found === "";
  const text = String(found).toLowerCase();
  const difference = Number(found) - Number(value);
  // The `name` field matches if it contains the phrase. Other fields must be equal to it.
  if (operator === ":") return field === "name" ? ` ${text} `.includes(` ${value} `) : text === value;
  if (operator === "~") return text.includes(value);
  return operator.includes(difference === 0 ? "=" : difference > 0 ? ">" : "<");
}

function searchedValue(object: Fields, field: string): unknown {
  if (field.startsWith("metadata.")) return Object(object["metadata"])[field.slice("metadata.".length)];
  // Treat `refunded` as null if nothing was refunded, because `refunded:'false'` finds only partially refunded charges.
  return field === "refunded" && object["amount_refunded"] === 0 ? null : valueAt(object, field);
}
