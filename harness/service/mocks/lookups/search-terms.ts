/** Extracts the filters from a lookup call to a mock, and matches stored objects against them. */
import { unescape as unescaped } from "node:querystring";
import { snakeCased } from "../../../core/snake-cased.ts";
import { type Fields, fieldText, formFields } from "../../../model/client/request-fields.ts";
import type { Incoming } from "../../processor/processor-server.ts";

/** Matches parameters for signing, paging, or time ranges. The mock does not filter objects by them. */
const NO_FILTER =
  /^(limit|offset|count|size|page.*|per_page|max_.*|cursor|sort.*|order_by|expand|include|fields|(api_)?version|api_?key|(access_)?token|sig(n|nature)?|hash|nonce|[gl]te?|since|until)$|(^|_)(created|date|time|timestamp|after|before)($|_)/;
const TIME = /^\d{4}-\d\d-\d\d($|[T ])/;
const NAMING = /(^|_)(id|ref|reference|key|number|no|email)s?$/;
const OF_EXPRESSION = /^(q|query|\$?filter|search|where)$/;
/** Matches a search condition, such as `metadata['order']:'7'` or `reference eq "7"`. */
const CONDITION = /(\w+)['"\]]*\s*(?::|==?|\beq\b)\s*(?:'([^']*)'|"([^"]*)"|(\S+))/g;
const QUANTITY = /amount|quantity|price|total|cents/;

export interface Term {
  /** The last part of the field's name, in snake case. Empty if the value comes from the URL path. */
  readonly name: string;
  readonly value: string;
}

/**
 * Collects the name and value pairs in a call's path, query, and body. `route` marks each id in the path with `*` or
 * `{name}`.
 */
export function termsOf(route: string, { path, query }: Pick<Incoming, "path" | "query">, body: Fields): Term[] {
  const pattern = route.split("/");
  const inPath = path.split("/").filter((_, at) => /[*{]/.test(pattern[at] ?? ""));
  return [
    ...inPath.map((part) => ({ name: "", value: unescaped(part) })),
    ...termsIn(formFields(query)),
    ...termsIn(body),
  ];
}

export function termsIn(fields: Fields): Term[] {
  return [...fields.keys()].flatMap((pointer) => {
    const name = pointer.split(/[/.]/).findLast((part) => /\D/.test(part) && !/^(eq|in)$/.test(part));
    const value = fieldText(fields, pointer);
    return name && value ? { name: snakeCased(name), value } : [];
  });
}

/**
 * The terms that select objects. `isKnown` says that an object has a value, which is then not parsed as a search
 * expression.
 */
export function filtersIn(terms: readonly Term[], isKnown: (value: string) => boolean): readonly Term[] {
  const plain = terms.flatMap((term) => {
    const conditions = OF_EXPRESSION.test(term.name) && !isKnown(term.value) ? [...term.value.matchAll(CONDITION)] : [];
    if (conditions.length === 0) return term;
    return conditions.map(([, name = "", ...values]) => ({ name: snakeCased(name), value: values.join("") }));
  });
  return plain.filter(({ name, value }) => !NO_FILTER.test(name) && !TIME.test(value));
}

/**
 * Whether an object must have this value to match. A word such as `succeeded` is optional, because the mock may lack
 * its field.
 */
export function isRequired({ name, value }: Term): boolean {
  return name === "" || NAMING.test(name) || /\d/.test(value);
}

/** A number without the name of an id, as a page or a time is. */
export function isPlainNumber({ name, value }: Term): boolean {
  return !NAMING.test(name) && /^[\d.]+$/.test(value);
}

/**
 * If the object has no field with the filter's name, any field may match, because a provider's filter and field names
 * can differ.
 */
export function fits(object: readonly Term[], filter: Term): boolean {
  const named = object.filter(({ name }) => name !== "" && name === filter.name);
  if (named.length > 0) return named.some(({ value }) => value === filter.value);
  return !isRequired(filter) || object.some(({ name, value }) => value === filter.value && !QUANTITY.test(name));
}
