/** A key that the service has issued names an object, which counts once. No client can choose another key. */
import { namesIn } from "../../core/placeholder.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { isKeyField } from "../key-place.ts";
import { type Candidate, leavesIn, nameAt, type Sample } from "../sample.ts";

export function hasIssuedKey(sample: Sample): boolean {
  return issuersOf(sample).length > 0;
}

/** Is it the step from which another candidate has its key? Then the client has no key yet to send with it. */
export function issuesKey({ isKeyAssumed, samples: [own] }: Candidate, all: readonly Candidate[]): boolean {
  return isKeyAssumed === true && all.some(({ samples }) => issuersOf(samples[0]).includes(own.path));
}

/** The paths of the steps that give the key. */
function issuersOf({ body, ownSetup = {} }: Sample): readonly unknown[] {
  return leavesIn(body)
    .filter(({ pointer }) => isKeyField(nameAt(pointer)))
    .flatMap(({ value }) => namesIn(String(value)).filter((name) => name in ownSetup))
    .map((name) => valueIn(ownSetup, [name, "request", "path"]));
}

/** The code of such a service speaks of keys, also in routes that take none from a client. */
export function withIssuedKeys(candidates: readonly Candidate[]): readonly Candidate[] {
  if (!candidates.some(({ isKeyAssumed, samples }) => isKeyAssumed && hasIssuedKey(samples[0]))) return candidates;
  return candidates.map((one) => (one.isKeyAssumed ? { keyless: {}, ...one } : one));
}
