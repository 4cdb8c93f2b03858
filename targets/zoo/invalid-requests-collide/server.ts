/**
 * Defect: an invalid request claims its key only when its refusal is stored. Of several duplicates that arrive together,
 * one can insert the record, and the others get a 500 in place of the refusal.
 *
 * In the wild: failures that are stored with a plain insert, because they "only come once", and optimistic locks whose
 * error has no handler.
 *
 * Why it looks right: an invalid request executes nothing, so nothing must be protected. And the unique key does its
 * work: there is only one record.
 */

import { find, insert } from "../../claims/statements.ts";
import { claimKey } from "../../reference/idempotency/claim.ts";
import { complete } from "../../reference/idempotency/complete.ts";
import { fingerprintOf } from "../../reference/idempotency/fingerprint.ts";
import type { Claim } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { serve } from "../../reference/serve.ts";

/** Fingerprints of invalid requests begin with it. */
const INVALID = "invalid-";

/** Not a real claim. It is made when the refusal is stored. */
interface LateClaim extends Claim {
  readonly make: () => Promise<Claim>;
}

const markedFingerprint: Steps["fingerprintOf"] = (fields, version) => {
  const isInvalid = typeof fields === "object" && fields !== null && "invalid" in fields;
  return `${isInvalid ? INVALID : ""}${fingerprintOf(fields, version)}`;
};

const claimIfValid: Steps["claim"] = async (pool, identity, requestHash, durations) => {
  if (!requestHash.startsWith(INVALID)) return claimKey(pool, identity, requestHash, durations);
  const late: LateClaim = {
    ...identity,
    fencingToken: "0",
    make: () => insert(pool, identity, requestHash, durations),
  };
  return (await find(pool, identity)) ?? { won: true, claim: late };
};

const claimAndComplete: Steps["complete"] = async (pool, claim, effect) =>
  complete(pool, isLate(claim) ? await claim.make() : claim, effect);

function isLate(claim: Claim): claim is LateClaim {
  return "make" in claim;
}

await serve({ fingerprintOf: markedFingerprint, claim: claimIfValid, complete: claimAndComplete });
