/**
 * Handles keys that the service issues. Such a key identifies an object that counts once, and a client cannot choose a
 * different key.
 */
import { namesIn } from "../../core/placeholder.ts";
import { isKeyField, isKeyHeader, type KeyPlace, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { type Candidate, leavesIn, nameAt, type Sample } from "../../http/samples/sample.ts";
import { valueIn } from "../../target-file/file-value.ts";

/** The steps of the request's own `setup` that supply its key, for a header or a field. */
export function issuedKeysOf({ headers, body, ownSetup = {} }: Sample): readonly string[] {
  const inHeaders = Object.entries(headers).flatMap(([name, value]) => (isKeyHeader(name) ? value : []));
  const inFields = leavesIn(body).flatMap(({ pointer, value }) => (isKeyField(nameAt(pointer)) ? String(value) : []));
  return [...inHeaders, ...inFields].flatMap((text) => namesIn(text).filter((name) => name in ownSetup));
}

export function hasIssuedKey(sample: Sample): boolean {
  return issuedKeysOf(sample).length > 0;
}

/** The header for a generated idempotency key. It differs from the header with the key that the service issued. */
export function placeBesideIssuedKey({ headers }: Sample): KeyPlace {
  return "idempotency-key" in headers ? { header: "X-Idempotency-Key" } : USUAL_PLACE;
}

/** Whether this request issues the key of another candidate. If so, the client has no key yet to send with it. */
export function issuesKey({ isKeyAssumed, samples: [own] }: Candidate, all: readonly Candidate[]): boolean {
  return isKeyAssumed === true && all.some(({ samples }) => issuersOf(samples[0]).includes(own.path));
}

/** The request paths of the setup steps that obtain the key from the service. */
function issuersOf(sample: Sample): readonly unknown[] {
  return issuedKeysOf(sample).map((name) => valueIn(sample.ownSetup, [name, "request", "path"]));
}

/**
 * If the service issues keys, marks every route without a declared key as possibly keyless. Its code mentions keys even
 * in routes that take none.
 */
export function withIssuedKeys(candidates: readonly Candidate[]): readonly Candidate[] {
  if (!candidates.some(({ isKeyAssumed, samples }) => isKeyAssumed && hasIssuedKey(samples[0]))) return candidates;
  return candidates.map((one) => (one.isKeyAssumed ? { keyless: {}, ...one } : one));
}
