/** Finds the values of a request that its client may have made up as an id. Only an experiment shows which is a key. */

import { scrambled } from "../../../core/scrambled.ts";
import { snakeCased } from "../../../core/snake-cased.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import { CLIENT_MADE_ID, RANDOM_ID } from "../../../model/text/ids.ts";
import { isCardField, isSecretField, NAMES_PASSWORD } from "../../../model/text/secret-names.ts";
import { type Checkpoint, changedRows, holds, tablesIn } from "../../play/state/checkpoint.ts";
import { isSpreadId } from "../../play/state/spread-ids.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { DISTINCT_CHARACTERS, partsOf, type RequestPart } from "./request-parts.ts";

/** Such a name promises nothing. If the service ignores the field, the run asks about the repeat. */
const SUGGESTS_KEY =
  /(^|_)(nonce|(request|operation|op|mutation|message|submission|command|client_[a-z]+)_(id|key|token|uuid))$/;
/** Under such a name, even a word or a small number may be an id. */
const SUGGESTS_ID = /(^|_)(ref|reference|seq|sequence|txn?|transaction|external)(_?(id|no|number|code))?$/;
/** People choose such values, and may use one again for a new object. */
const LABEL = /(name|title|slug|login|handle|phone|mobile|sku|code|version|time|timestamp|_at)$/;
const OF_CALLER =
  /auth|api-?key|access|session|cookie|secret|[cx]srf|sign|hmac|tenant|user|account|org|customer|merchant/i;
const CHANGED_CHARACTERS = 6;

/** Lists the ids that first appear in this request, the most likely key first. */
export function clientIdsOf({
  request,
  route,
  before,
}: Pick<JourneyRequest, "request" | "route" | "before">): readonly RequestPart[] {
  const parts = partsOf(request, route);
  // The unique value beside a password names an account.
  const hasPassword = parts.some(({ place, name }) => place === "field" && NAMES_PASSWORD.test(name));
  const ids = parts.filter((part) => {
    const text = String(part.value);
    if (isOfCaller(part) || typeof part.value === "boolean" || !/[a-z\d]/i.test(text)) return false;
    if (isNamedAsId(part)) return !namesStoredObject(part, before);
    const isId = isRandom(part) || (CLIENT_MADE_ID.test(text) && !LABEL.test(snakeCased(part.name)));
    return isId && !hasPassword && !holds(before, text.match(RANDOM_ID)?.[0] ?? JSON.stringify(text));
  });
  const rankOf = (part: RequestPart): number => [suggestsKey, isNamedAsId, isRandom].filter((has) => has(part)).length;
  return ids
    .sort((one, other) => rankOf(other) - rankOf(one))
    .filter(({ value }, at) => ids.findIndex((one) => one.value === value) === at);
}

/**
 * Lists the further new values that the request stores in a unique column while it books something, whatever their
 * names. A header counts only if no other request has its value, because it may name the caller.
 */
export function uniqueValuesOf(one: JourneyRequest, all: readonly JourneyRequest[]): readonly RequestPart[] {
  const movesNumber = one.changes.some(({ was = {} }) => Object.values(was).some(isNumeric));
  if (!movesNumber && one.changes.every(({ kind }) => kind !== "call")) return [];
  const unique = new Set(
    changedRows(one.before, one.settled).flatMap(({ table, before, after }) =>
      before ? [] : [...table.key, ...(table.unique ?? [])].map((column) => after?.[column]),
    ),
  );
  const known = new Set(clientIdsOf(one).map(({ value }) => value));
  const isOwnHeader = (part: RequestPart): boolean =>
    isRandom(part) &&
    all.every((other) => other === one || other.request.headers[part.name.toLowerCase()] !== part.value);
  return partsOf(one.request, one.route).filter((part) => {
    const text = String(part.value);
    if (!unique.has(text) || known.has(part.value)) return false;
    if (!CLIENT_MADE_ID.test(text)) return isCountedByClient(part, one, all);
    return (
      (part.place === "header" ? isOwnHeader(part) : !isOfCaller(part)) && !holds(one.before, JSON.stringify(text))
    );
  });
}

/** Whether the test counts this small number up in the requests of its route, and it is no id of a stored row. */
function isCountedByClient({ name, value }: RequestPart, one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const values = all.flatMap(({ request, route }) =>
    route === one.route
      ? partsOf(request, route).flatMap((part) => (part.name === name ? Number(part.value) : []))
      : [],
  );
  const isReference = changedRows(one.before, one.settled).some(({ table, after = {} }) =>
    Object.entries(after).some(
      ([column, cell]) => cell === String(value) && table.types?.[column] === "id" && String(table.key) !== column,
    ),
  );
  return values.length > 1 && values.every((own, at) => own === (values[0] ?? 0) + at) && !isReference;
}

/** The new ids in the fields of a request. The id of a new customer does not count, because each later request has it too. */
export function objectIdsOf(request: JourneyRequest): readonly RequestPart[] {
  return clientIdsOf(request).filter(({ place, name }) => place === "field" && !OF_CALLER.test(name));
}

/** A short id is in any store by chance. So `request_id: 5` names an object only if a table of requests has that row. */
function namesStoredObject({ name, value }: RequestPart, before: Checkpoint): boolean {
  const text = String(value);
  if (text.length >= DISTINCT_CHARACTERS) return holds(before, JSON.stringify(text));
  if (isSpreadId(before, text)) return true;
  const [, noun] = /([a-z]+)_id$/.exec(snakeCased(name)) ?? [];
  return [...tablesIn(before)].some(
    ([place, { rows }]) => noun && place.toLowerCase().includes(noun) && rows.has(text),
  );
}

export function suggestsKey({ place, name }: Pick<RequestPart, "place" | "name">): boolean {
  return place === "field" && SUGGESTS_KEY.test(snakeCased(name));
}

export function isNamedAsId(part: Pick<RequestPart, "place" | "name">): boolean {
  return suggestsKey(part) || (part.place === "field" && SUGGESTS_ID.test(snakeCased(part.name)));
}

/** Whether the value is a UUID or a long hex string, with at most a short prefix. */
export function isRandom({ value }: RequestPart): boolean {
  return /^([a-z]{1,12}[_:-])?\*$/i.test(String(value).replace(RANDOM_ID, "*"));
}

/** Whether the part authenticates or names the caller. */
export function isOfCaller({ place, name }: RequestPart): boolean {
  return place === "header" ? OF_CALLER.test(name) : place === "field" && (isSecretField(name) || isCardField(name));
}

/** Returns another id of the same format. It is random, because the service may remember ids across a restore. */
export function freshId({ value }: Pick<RequestPart, "value">): string {
  const old = String(value);
  if (/^[1-9]\d{0,14}$|^0$/.test(old)) return String(Number(old) + 1);
  // A prefix such as `ref-` stays, because the service may check it.
  const kept = Math.max(old.length - CHANGED_CHARACTERS, old.search(/[a-z\d]+[^a-z\d]*$/i), 0);
  return old.slice(0, kept) + scrambled(old.slice(kept));
}
