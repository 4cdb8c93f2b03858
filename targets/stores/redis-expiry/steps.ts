/**
 * Keys in Redis that expire. `SET NX PX` claims a key for the time of a lease, and the response replaces the claim
 * after the effect was committed in PostgreSQL.
 *
 * The two stores have no common transaction. While nothing fails, each operation takes effect once. It can take effect
 * twice when the process ends between the effect and the response, and when Redis loses the key.
 */
import { randomUUID } from "node:crypto";
import { failpoint } from "../../reference/failpoints.ts";
import { inTransaction } from "../../reference/idempotency/complete.ts";
import type { KeyIdentity, KeyRecord, StoredAnswer } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import type { Redis } from "../redis/connect.ts";

interface Stored {
  readonly requestHash: string;
  readonly fencingToken: string;
  readonly answer: StoredAnswer | null;
}

/** Each further try means that the key expired between the claim and the read. */
const TRIES = 10;

const RELEASE = `
  if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end
  return 0`;

/** Returns false if the name was there already. */
export type SetIfAbsent = (redis: Redis, name: string, text: string, leaseMs: number) => Promise<boolean>;

const setWithExpiry: SetIfAbsent = async (redis, name, text, leaseMs) =>
  (await redis.set(name, text, { condition: "NX", expiration: { type: "PX", value: leaseMs } })) !== null;

export function redisSteps(redis: Redis, retentionMs: number, setIfAbsent = setWithExpiry): Partial<Steps> {
  /** What each claim of this process wrote, to recognise it. */
  const claims = new Map<string, string>();

  return {
    async claim(_pool, identity, requestHash, { leaseMs }) {
      const name = nameOf(identity);
      const fencingToken = randomUUID();
      const text = JSON.stringify({ requestHash, fencingToken, answer: null } satisfies Stored);
      for (let tries = 0; tries < TRIES; tries += 1) {
        if (await setIfAbsent(redis, name, text, leaseMs)) {
          claims.set(fencingToken, text);
          return { won: true, claim: { ...identity, fencingToken } };
        }
        // Reads both in one transaction. Otherwise the response could be stored in between, and its expiry would be
        // mistaken for that of the claim.
        const [found, leftMs] = await redis.multi().get(name).pTTL(name).execTyped();
        if (found !== null) return { won: false, record: recordOf(JSON.parse(found) as Stored, leftMs) };
      }
      throw new Error(`The key expired ${TRIES} times in a row`);
    },

    async complete(pool, { scope, key, fencingToken }, effect) {
      const answer = await inTransaction(pool, effect);
      // Here a crash leaves an effect without a response.
      await failpoint("committed");
      const requestHash = (JSON.parse(claims.get(fencingToken) ?? "{}") as Partial<Stored>).requestHash ?? "";
      claims.delete(fencingToken);
      const text = JSON.stringify({ requestHash, fencingToken, answer } satisfies Stored);
      await redis.set(nameOf({ scope, key }), text, { expiration: { type: "PX", value: retentionMs } });
      return answer;
    },

    /** A claim ends by its expiry, so nothing is ever taken over. */
    takeOver: async () => null,

    async fail(_pool, { scope, key, fencingToken }) {
      const text = claims.get(fencingToken);
      claims.delete(fencingToken);
      if (text !== undefined) await redis.eval(RELEASE, { keys: [nameOf({ scope, key })], arguments: [text] });
    },

    cleanUp: async () => 0,
  };
}

function nameOf({ scope, key }: KeyIdentity): string {
  return `idempotency:${JSON.stringify([scope, key])}`;
}

function recordOf({ requestHash, fencingToken, answer }: Stored, leftMs: number): KeyRecord {
  return {
    requestHash,
    fencingToken,
    answer,
    state: answer === null ? "in_progress" : "completed",
    // A claim that expires at this moment is gone at the next read.
    leaseLeftMs: Math.max(1, leftMs),
    isExpired: false,
  };
}
