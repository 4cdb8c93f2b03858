/** A key that the service has issued names an object, which counts once. No client can choose another key. */
import { namesIn } from "../../core/placeholder.ts";
import { isKeyField, isKeyHeader, type KeyPlace, USUAL_PLACE } from "../../detect/key-place.ts";
import { type Candidate, leavesIn, nameAt, type Sample } from "../../detect/sample.ts";
import { valueIn } from "../../target-file/file-value.ts";

/** The steps of its own `setup` that give its key, in a header or in a field. */
export function issuedKeysOf({ headers, body, ownSetup = {} }: Sample): readonly string[] {
  const inHeaders = Object.entries(headers).flatMap(([name, value]) => (isKeyHeader(name) ? value : []));
  const inFields = leavesIn(body).flatMap(({ pointer, value }) => (isKeyField(nameAt(pointer)) ? String(value) : []));
  return [...inHeaders, ...inFields].flatMap((text) => namesIn(text).filter((name) => name in ownSetup));
}

export function hasIssuedKey(sample: Sample): boolean {
  return issuedKeysOf(sample).length > 0;
}

/** Where a trial may put a key of its own, without replacing the issued one. */
export function placeBesideIssuedKey({ headers }: Sample): KeyPlace {
  return "idempotency-key" in headers ? { header: "X-Idempotency-Key" } : USUAL_PLACE;
}

/** Is it the step from which another candidate has its key? Then the client has no key yet to send with it. */
export function issuesKey({ isKeyAssumed, samples: [own] }: Candidate, all: readonly Candidate[]): boolean {
  return isKeyAssumed === true && all.some(({ samples }) => issuersOf(samples[0]).includes(own.path));
}

/** The paths of the steps that give the key. */
function issuersOf(sample: Sample): readonly unknown[] {
  return issuedKeysOf(sample).map((name) => valueIn(sample.ownSetup, [name, "request", "path"]));
}

/** The code of such a service speaks of keys, also in routes that take none from a client. */
export function withIssuedKeys(candidates: readonly Candidate[]): readonly Candidate[] {
  if (!candidates.some(({ isKeyAssumed, samples }) => isKeyAssumed && hasIssuedKey(samples[0]))) return candidates;
  return candidates.map((one) => (one.isKeyAssumed ? { keyless: {}, ...one } : one));
}
