/**
 * Decides whether a request to the simulated server claims its key, or gets a replay, a conflict, or a mismatch. Every
 * access to the store is a separate statement, so that anything can happen between two of them.
 */
import type { Micros } from "../../model/target/operation.ts";
import type { ServerChoices } from "./simulated-choices.ts";
import type { Behaviour, Defect } from "./simulated-defects.ts";
import type { SimulatedLedger } from "./simulated-ledger.ts";
import type { SimulatedReplica } from "./simulated-replica.ts";
import type { Work } from "./simulated-request.ts";
import { problem, REPLAYED_HEADER, withHeader } from "./simulated-responses.ts";
import type { Claim, NewClaim, StoredRecord, StoredResponse } from "./simulated-store.ts";
import { Condition, type Process, type VirtualTime } from "./virtual-time.ts";

/** How often a waiting duplicate polls its key record. */
const LOOK_EVERY_MS = 15;
const CONFLICT_AFTER_COMPLETION_MS = 150;
const ABSURD_RETRY_AFTER_SECONDS = 86_400;

/** `answer` is null if the client has disconnected and the handler stops. */
export type ClaimOrResponse = { readonly claim: Claim } | { readonly answer: StoredResponse | null };

type Seen = { readonly seen: StoredRecord; readonly seenAt: Micros };

export interface ClaimOptions {
  readonly time: VirtualTime;
  readonly behaviour: Behaviour;
  readonly choices: ServerChoices;
  readonly leaseMs: number;
  readonly retentionMs: number;
  readonly ledger: SimulatedLedger;
}

export class SimulatedClaims {
  readonly #options: ClaimOptions;

  constructor(options: ClaimOptions) {
    this.#options = options;
  }

  *claimOrResponse(at: SimulatedReplica, work: Work): Process<ClaimOrResponse> {
    for (;;) {
      if (this.isDropped(work)) return { answer: null };
      const result = yield* this.#claim(at, work);
      if ("claim" in result) return result;
      const { seen, seenAt } = result;
      switch (this.#decide(seen, work, seenAt)) {
        case "mismatch":
          return { answer: yield* this.#refuse(at, work, seen) };
        case "replay":
          return { answer: this.#replay(seen.answer) };
        case "conflict":
          if (this.#has("duplicate-hangs")) yield new Condition();
          if (this.#options.choices.duplicates === "conflict") {
            return { answer: this.conflict(seen.leaseUntil - seenAt) };
          }
          yield* at.work(LOOK_EVERY_MS * 1000);
          break;
        case "take-over": {
          const claim = yield* this.#takeOver(at, work, seen);
          if (claim !== null) return { claim };
        }
      }
    }
  }

  /** The response to an in-flight duplicate. Its `Retry-After` is the remaining time of the lease. */
  conflict(leaseLeft: Micros): StoredResponse {
    if (this.#has("duplicate-gets-server-error")) return problem(500, "internal-error");
    if (this.#has("duplicate-gets-made-up-success")) return { status: 201, headers: {}, body: "{}" };
    if (this.#has("conflict-undocumented")) return problem(425, "too-early");
    const response = problem(409, "request-in-flight");
    if (this.#has("conflict-without-retry-after")) return response;
    const isAbsurd = this.#has("conflict-with-absurd-retry-after");
    const seconds = isAbsurd ? ABSURD_RETRY_AFTER_SECONDS : Math.max(1, Math.ceil(leaseLeft / 1_000_000));
    return withHeader(response, "retry-after", String(Number.isFinite(seconds) ? seconds : 1));
  }

  /** Whether the handler stops because the client has disconnected. */
  isDropped({ isHungUp }: Work): boolean {
    return this.#options.choices.hungUp === "dropped" && isHungUp();
  }

  *#claim(at: SimulatedReplica, work: Work): Process<{ readonly claim: Claim } | Seen> {
    if (this.#has("check-then-act")) {
      const seen = yield* at.statement(() => at.store.find(work));
      if (seen !== null) return { seen, seenAt: this.#now };
      return { claim: yield* at.statement(() => at.store.put(this.#newClaim(work), 1, this.#now)) };
    }
    return yield* at.statement(() => ({
      ...at.store.claim(this.#newClaim(work), this.#now),
      seenAt: this.#now,
    }));
  }

  #newClaim({ scope, key, fingerprint, request }: Work): NewClaim {
    const { time, leaseMs, retentionMs } = this.#options;
    const keptMs = this.#has("retention-too-short") ? retentionMs / 4 : retentionMs;
    return {
      scope,
      key,
      fingerprint,
      body: request.body,
      leaseUntil: this.#has("claim-without-lease") ? Infinity : time.now + leaseMs * 1000,
      expiresAt: this.#has("retention-without-end") ? Infinity : time.now + keptMs * 1000,
    };
  }

  #decide(record: StoredRecord, { fingerprint }: Work, now: Micros): "mismatch" | "replay" | "conflict" | "take-over" {
    const { expiry, mismatchInFlight } = this.#options.choices;
    const isLive = record.state === "in_progress" && record.leaseUntil > now;
    const isForgotten = record.expiresAt <= now && expiry === "exact";
    if (isForgotten && !isLive) return "take-over";
    const isOther = record.fingerprint !== fingerprint;
    if (isOther) return isLive && mismatchInFlight === "conflict" ? "conflict" : "mismatch";
    if (record.state === "completed") return this.#countsAsInFlight(record, now) ? "conflict" : "replay";
    return isLive ? "conflict" : "take-over";
  }

  #countsAsInFlight({ completedAt }: StoredRecord, now: Micros): boolean {
    const until = (completedAt ?? 0) + CONFLICT_AFTER_COMPLETION_MS * 1000;
    return this.#has("conflict-after-completion") && now < until;
  }

  *#takeOver(at: SimulatedReplica, work: Work, { token }: StoredRecord): Process<Claim | null> {
    return yield* at.rowStatement(work, () => {
      const now = this.#now;
      if (this.#has("takeover-unconditional")) return at.store.put(this.#newClaim(work), token + 1, now);
      return at.store.takeOver(this.#newClaim(work), token, now);
    });
  }

  *#refuse(at: SimulatedReplica, work: Work, { body }: StoredRecord): Process<StoredResponse> {
    const answer = problem(422, "key-reused", this.#has("rejection-leaks") ? { first: body } : {});
    const { ledger } = this.#options;
    const { order } = work;
    if (this.#has("rejection-overwrites-record")) {
      yield* at.rowStatement(work, () => at.store.change(work, { state: "completed", answer }));
    }
    if (this.#has("ghost-effect") && order !== null) {
      yield* at.statement(() => ledger.add(ledger.effectOf(order)));
    }
    return answer;
  }

  #replay(response: StoredResponse | null): StoredResponse {
    if (response === null) throw new Error("a completed record has a response");
    const { location: _, ...others } = response.headers;
    const kept = this.#has("original-headers-lost") ? { ...response, headers: others } : response;
    return this.#has("replay-unmarked") ? kept : withHeader(kept, REPLAYED_HEADER, "true");
  }

  get #now(): Micros {
    return this.#options.time.now;
  }

  #has(defect: Defect): boolean {
    return this.#options.behaviour.has(defect);
  }
}
