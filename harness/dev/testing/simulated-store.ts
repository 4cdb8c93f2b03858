/**
 * The idempotency key table of the simulated server. Each method simulates one atomic statement of a database with a
 * unique key, row locks, and its own clock.
 */
import type { Micros } from "../../model/target/operation.ts";
import { Condition } from "./virtual-time.ts";

export interface StoredResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface KeyIdentity {
  readonly scope: string;
  readonly key: string;
}

/** The fields to store when a request claims an idempotency key. */
export interface NewClaim extends KeyIdentity {
  readonly fingerprint: string;
  readonly body: string;
  readonly leaseUntil: Micros;
  readonly expiresAt: Micros;
}

/** A key with its fencing token. The holder needs the token to complete or release the key. */
export interface Claim extends KeyIdentity {
  readonly token: number;
}

export interface StoredRecord extends NewClaim {
  readonly state: "in_progress" | "completed" | "failed_retryable";
  readonly token: number;
  readonly claimedAt: Micros;
  readonly completedAt: Micros | null;
  readonly answer: StoredResponse | null;
}

export class SimulatedStore {
  /** The records stay in order of expiry, because a new claim moves its record to the end. */
  readonly #records = new Map<string, StoredRecord>();
  /** Rows that a transaction has changed but not committed. */
  readonly #locked = new Set<string>();
  readonly unlocked = new Condition();

  get records(): Iterable<StoredRecord> {
    return this.#records.values();
  }

  find(identity: KeyIdentity): StoredRecord | null {
    return this.#records.get(nameOf(identity)) ?? null;
  }

  isLocked(identity: KeyIdentity): boolean {
    return this.#locked.has(nameOf(identity));
  }

  /** `insert … on conflict do nothing`. Returns the new claim, or the existing record. */
  claim(newClaim: NewClaim, now: Micros): { readonly claim: Claim } | { readonly seen: StoredRecord } {
    const seen = this.find(newClaim);
    return seen === null ? { claim: this.put(newClaim, 1, now) } : { seen };
  }

  /** Inserts the record. Overwrites an existing record, even if another request holds its key. */
  put(newClaim: NewClaim, token: number, now: Micros): Claim {
    const { scope, key } = newClaim;
    const name = nameOf(newClaim);
    this.#records.delete(name);
    const record = {
      ...newClaim,
      state: "in_progress",
      token,
      claimedAt: now,
      completedAt: null,
      answer: null,
    } as const;
    this.#records.set(name, record);
    return { scope, key, token };
  }

  /**
   * Takes over the record only if it still has `seenToken`. Returns null if another attempt was faster, or if the
   * holder has finished.
   */
  takeOver(newClaim: NewClaim, seenToken: number, now: Micros): Claim | null {
    const record = this.find(newClaim);
    if (record === null || record.token !== seenToken || !isFree(record, now)) return null;
    return this.put(newClaim, seenToken + 1, now);
  }

  /** Until `unlock`, other statements that change this row wait. */
  lock(identity: KeyIdentity): void {
    this.#locked.add(nameOf(identity));
  }

  unlock(identity: KeyIdentity): void {
    this.#locked.delete(nameOf(identity));
    this.unlocked.notifyAll();
  }

  isHeldBy({ token, ...identity }: Claim): boolean {
    const record = this.find(identity);
    return record?.state === "in_progress" && record.token === token;
  }

  change(identity: KeyIdentity, change: Partial<StoredRecord>): void {
    const record = this.find(identity);
    if (record !== null) this.#records.set(nameOf(identity), { ...record, ...change });
  }

  remove(identity: KeyIdentity): void {
    this.#records.delete(nameOf(identity));
  }

  /** Deletes expired records, unless they have an active lease or a row lock. */
  cleanUp(now: Micros): void {
    for (const [name, record] of this.#records) {
      if (record.expiresAt > now) return;
      const isHeld = record.state === "in_progress" && record.leaseUntil > now;
      if (!isHeld && !this.#locked.has(name)) this.#records.delete(name);
    }
  }

  /**
   * Deletes all in-progress records that were claimed before the time `limit`, even if their requests are still
   * running.
   */
  dropClaimsBefore(limit: Micros): void {
    for (const [name, { state, claimedAt }] of this.#records) {
      if (state === "in_progress" && claimedAt < limit) this.#records.delete(name);
    }
  }
}

function isFree({ state, leaseUntil, expiresAt }: StoredRecord, now: Micros): boolean {
  switch (state) {
    case "in_progress":
      return leaseUntil <= now;
    case "failed_retryable":
      return true;
    case "completed":
      return expiresAt <= now;
  }
}

function nameOf({ scope, key }: KeyIdentity): string {
  return `${scope} ${key}`;
}
