/**
 * Redis in front of PostgreSQL. Redis only caches the responses of completed operations. PostgreSQL decides everything
 * else, and everything that Redis does not know. So Redis may be gone, empty, or behind without any harm.
 *
 * A response never changes until its retention is over, so an old cache entry is still correct. The entry has to expire
 * before the record does. Only replays become faster.
 */
import { claimKey } from "../../reference/idempotency/claim.ts";
import { complete } from "../../reference/idempotency/complete.ts";
import type { KeyIdentity, KeyRecord } from "../../reference/idempotency/record.ts";
import { release } from "../../reference/idempotency/release.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";
import type { Redis } from "../redis/connect.ts";

/** A cache entry that took longer than this to write could outlive its record. */
const LATE_MS = 100;

/** What a cache entry needs to know about its claim. */
interface Held {
  readonly requestHash: string;
  /** By the clock of this process. The record was claimed after it, and expires later than the cache entry. */
  readonly from: number;
}

export function fastPath(redis: Redis, retentionMs: number): Partial<Steps> {
  const held = new Map<string, Held>();

  return {
    async claim(pool, identity, requestHash, durations) {
      const copy = await redis.get(nameOf(identity)).catch(() => null);
      if (copy !== null) return { won: false, record: JSON.parse(copy) as KeyRecord };
      const from = performance.now();
      const result = await claimKey(pool, identity, requestHash, durations);
      if (result.won) held.set(result.claim.fencingToken, { requestHash, from });
      return result;
    },

    async takeOver(pool, identity, seen, requestHash, durations) {
      const from = performance.now();
      const claim = await takeOver(pool, identity, seen, requestHash, durations);
      if (claim !== null) held.set(claim.fencingToken, { requestHash, from });
      return claim;
    },

    async complete(pool, claim, effect) {
      const answer = await complete(pool, claim, effect);
      const own = held.get(claim.fencingToken);
      held.delete(claim.fencingToken);
      if (own === undefined) return answer;
      const record: KeyRecord = {
        requestHash: own.requestHash,
        state: "completed",
        fencingToken: claim.fencingToken,
        leaseLeftMs: 0,
        isExpired: false,
        answer,
      };
      // The client does not wait for the cache entry. Without one, replays come from PostgreSQL.
      void keepCopy(redis, claim, record, own.from + retentionMs).catch(() => undefined);
      return answer;
    },

    /** The claim is over without a response. */
    async fail(pool, claim) {
      held.delete(claim.fencingToken);
      await release(pool, claim);
    },
  };
}

async function keepCopy(redis: Redis, identity: KeyIdentity, record: KeyRecord, until: number): Promise<void> {
  const leftMs = Math.floor(until - performance.now());
  if (leftMs <= 0) return;
  const name = nameOf(identity);
  await redis.set(name, JSON.stringify(record), { expiration: { type: "PX", value: leftMs } });
  // The process was paused meanwhile, so the cache entry would outlive its record.
  if (performance.now() > until - leftMs + LATE_MS) await redis.del(name);
}

function nameOf({ scope, key }: KeyIdentity): string {
  return `answer:${JSON.stringify([scope, key])}`;
}
