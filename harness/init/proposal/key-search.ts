/**
 * Finds by experiment where a service reads its idempotency key, if neither the user nor an OpenAPI document specifies
 * it.
 */
import { parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { isLikelyKey, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { otherValueOf } from "../../model/target/payload-value.ts";
import { isUuid } from "../../model/text/ids.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import type { Draft } from "./draft.ts";
import { plainFields } from "./fields.ts";
import { KEY_PLACES_MAX } from "./key-places.ts";
import { RETRY_REQUESTS, retryAt } from "./retry-evidence.ts";

const OTHER_PAYLOADS_MAX = 3;
/**
 * The request budget of the search. It is doubled, because headers may be tried twice, and other locations with
 * different payloads.
 */
export const KEY_SEARCH_REQUESTS = 2 * RETRY_REQUESTS * (1 + KEY_PLACES_MAX) + 1;

/**
 * Takes the first location in which a key stops a retry. If there is none, the service may be faulty. The key then goes
 * into a field that identifies the request, or else into the usual header.
 */
export async function withKeyFound(draft: Draft, database: WatchedDatabase | null): Promise<Draft> {
  let failing: Draft | undefined;
  let named: Draft | undefined;
  const undecided: Draft[] = [];
  for (const one of [draft, ...draft.otherPlaces.map((placement) => draft.withKey({ placement }))]) {
    const { placement } = one.key;
    const { first, retry } = await retryAt(one, database);
    if (retry === "replayed" || (retry === "refused" && !("body" in placement))) return { ...one, first };
    if (retry === "refused" && "body" in placement && isLikelyKey(placement.body))
      return (await besideUniqueField(draft, placement.body, database)) ?? { ...one, first };
    // Keep a location with a server error as a fallback. The error may be random, or may be how the service responds to
    // a used key.
    if (retry === "error" && (!("body" in placement) || isLikelyKey(placement.body))) failing ??= { ...one, first };
    if (retry === "executed" && "body" in placement && namesRequest(draft, placement.body))
      named ??= { ...one, first, isKeyGuessed: true };
    if (retry === "unknown" && first.isSuccess && (one === draft || isOwnField(draft, one)))
      undecided.push({ ...one, first });
  }
  // A replay that only echoes the key looks like a new execution. So test the undecided locations with a different
  // payload.
  if (undecided.some((one) => isOwnField(draft, one)))
    for (const one of undecided) if (await refusesOtherPayload(one)) return one;
  const guessed = failing ?? named;
  if (guessed !== undefined || "header" in draft.key.placement) return guessed ?? draft;
  const usual = draft.withKey({ placement: USUAL_PLACE });
  const first = await usual.clientFor(usual.sample).send();
  return first.isSuccess ? { ...usual, first } : draft;
}

/** Whether the second draft has its key in a field that exists in the first draft's request. */
function isOwnField({ sample }: Draft, { key: { placement } }: Draft): boolean {
  return "body" in placement && valueAt(parseJson(sample.body), placement.body) !== undefined;
}

/** Whether a different payload is accepted with a new key, and refused with a used key. */
async function refusesOtherPayload({ sample, first, clientFor }: Draft): Promise<boolean> {
  const others = plainFields(sample.body).flatMap(({ pointer, value }) => {
    const other = otherValueOf(pointer, value);
    return other === undefined ? [] : withValue(sample.body, pointer, other);
  });
  // The original body is tried too, because `${operation}` in it makes each request a different payload.
  for (const body of [...others.slice(0, OTHER_PAYLOADS_MAX - 1), sample.body]) {
    const client = clientFor({ ...sample, body });
    if ((await client.send()).isSuccess) return (await client.send({ key: first.key })).isRefusal;
  }
  return false;
}

/** Whether the field holds a UUID. The service has accepted new values there, so the client generates that UUID. */
function namesRequest({ sample }: Draft, field: string): boolean {
  return isUuid(String(valueAt(parseJson(sample.body), field)));
}

/**
 * A unique field also refuses a retry, although it may not be the key. If a header makes the service replay the first
 * response, that header is the real key.
 */
async function besideUniqueField(draft: Draft, field: string, database: WatchedDatabase | null): Promise<Draft | null> {
  for (const placement of [draft.key.placement, ...draft.otherPlaces].filter((place) => "header" in place)) {
    const moved = draft.withKey({ placement });
    const one = { ...moved, sample: { ...moved.sample, body: withValue(moved.sample.body, field, "${operation}") } };
    const { first, retry } = await retryAt(one, database);
    if (retry === "replayed") return { ...one, first };
  }
  return null;
}
