/**
 * Two databases, and each of them decides about its own keys. All requests for a key go to the same one, in whichever
 * region they arrive. The effect is in that database too, so it shares a transaction with the record.
 */
import { createHash } from "node:crypto";
import type { Pool } from "pg";
import { claimKey } from "../../reference/idempotency/claim.ts";
import { cleanUp } from "../../reference/idempotency/clean-up.ts";
import { complete } from "../../reference/idempotency/complete.ts";
import type { KeyIdentity } from "../../reference/idempotency/record.ts";
import { release } from "../../reference/idempotency/release.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";

export type Route = (identity: KeyIdentity) => Pool;

/** The number of databases must never change while keys are in use: a key would move, and its record would not. */
export function byKey(shards: readonly Pool[]): Route {
  return ({ scope, key }) => {
    const digest = createHash("sha256")
      .update(JSON.stringify([scope, key]))
      .digest();
    return at(shards, digest.readUInt32BE() % shards.length);
  };
}

export function at(shards: readonly Pool[], index: number): Pool {
  const shard = shards[index];
  if (shard === undefined) throw new Error(`There is no database ${index}`);
  return shard;
}

export function shardedSteps(shards: readonly Pool[], route: Route): Partial<Steps> {
  return {
    claim: (_, identity, ...others) => claimKey(route(identity), identity, ...others),
    takeOver: (_, identity, ...others) => takeOver(route(identity), identity, ...others),
    complete: (_, claim, effect) => complete(route(claim), claim, effect),
    fail: (_, claim) => release(route(claim), claim),
    async cleanUp(_, signal) {
      const removed = await Promise.all(shards.map((shard) => cleanUp(shard, { signal })));
      return removed.reduce((sum, one) => sum + one, 0);
    },
  };
}
