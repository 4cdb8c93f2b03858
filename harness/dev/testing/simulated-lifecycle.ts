/**
 * Handles a request in the simulated server, in the same phases as the reference service. Each phase also implements
 * its optional defects.
 *
 *   key → fingerprint → claim → decide → (execute → complete | replay | refuse)
 */

import type { Random } from "../../core/random.ts";
import type { Effect } from "../../model/run/event.ts";
import type { HttpRequest, Micros } from "../../model/target/operation.ts";
import { type ClaimOptions, SimulatedClaims } from "./simulated-claims.ts";
import type { Defect } from "./simulated-defects.ts";
import { orderOf } from "./simulated-order.ts";
import type { Pace } from "./simulated-pace.ts";
import type { SimulatedReplica } from "./simulated-replica.ts";
import { extraWorkMs, failsOnPurpose, isWellFormed, sentKeyOf, type Work, workOf } from "./simulated-request.ts";
import { accepted, invalidOrder, problem, REPLAYED_HEADER, unavailable, withHeader } from "./simulated-responses.ts";
import type { Claim, StoredResponse } from "./simulated-store.ts";
import { Condition, type Process } from "./virtual-time.ts";

const WORK_MS = 20;

/** These defects disable fencing: a request commits even if it no longer holds its key. */
const UNFENCED: readonly Defect[] = ["check-then-act", "takeover-without-fencing", "cleanup-deletes-live-claim"];

export interface LifecycleOptions extends ClaimOptions {
  readonly random: Random;
  readonly pace: Pace;
}

export class SimulatedLifecycle {
  readonly #options: LifecycleOptions;
  readonly #claims: SimulatedClaims;
  readonly #lockFreed = new Condition();
  #isLockTaken = false;

  constructor(options: LifecycleOptions) {
    this.#options = options;
    this.#claims = new SimulatedClaims(options);
  }

  /** Returns null if the client has disconnected and the handler has stopped. */
  *answer(at: SimulatedReplica, request: HttpRequest, isHungUp: () => boolean): Process<StoredResponse | null> {
    const key = sentKeyOf(request);
    if (key === null && !this.#has("missing-key-executes")) return problem(400, "key-missing");
    const avoidsKeyLayer = this.#has("marker-skips-key-layer") && isMarked(request);
    if (key === null || avoidsKeyLayer) return yield* this.#executeWithoutKey(at, request);
    if (!isWellFormed(key) && !this.#has("malformed-key-accepted")) return problem(400, "key-malformed");
    const work = workOf(request, key, isHungUp, this.#options.behaviour);
    if (work.order === null && this.#options.choices.invalid === "refused-first") return invalidOrder();
    if (!this.#has("one-lock-for-all")) return yield* this.#claimAndExecute(at, work);
    yield* this.#takeLock();
    const response = yield* this.#claimAndExecute(at, work);
    this.#freeLock();
    return response;
  }

  *#claimAndExecute(at: SimulatedReplica, work: Work): Process<StoredResponse | null> {
    const result = yield* this.#claims.claimOrResponse(at, work);
    const response = "answer" in result ? result.answer : yield* this.#execute(at, work, result.claim);
    if (response === null || !this.#has("marker-echoed") || !isMarked(work.request)) return response;
    return withHeader(response, REPLAYED_HEADER, "true");
  }

  *#execute(at: SimulatedReplica, work: Work, claim: Claim): Process<StoredResponse | null> {
    const { ledger } = this.#options;
    const { order, request } = work;
    if (order === null) return yield* this.#settle(at, work, claim);
    if (failsOnPurpose(request)) {
      if (this.#has("failure-after-effect")) yield* at.statement(() => ledger.add(ledger.effectOf(order)));
      yield* at.rowStatement(claim, () => this.#release(at, claim));
      return unavailable();
    }
    yield* this.#work(at, request);
    if (this.#claims.isDropped(work)) return null;
    return yield* this.#settle(at, work, claim);
  }

  /** Releases the key of a request that failed before it had an effect. */
  #release({ store }: SimulatedReplica, claim: Claim): void {
    if (!store.isHeldBy(claim)) return;
    if (this.#has("server-error-stored")) store.change(claim, { state: "completed", answer: unavailable() });
    else if (this.#options.choices.released === "forgets") store.remove(claim);
    else store.change(claim, { state: "failed_retryable" });
  }

  *#settle(at: SimulatedReplica, work: Work, claim: Claim): Process<StoredResponse | null> {
    const response = yield* this.#complete(at, work, claim);
    if (response !== null) return response;
    // Another request has taken over the key, and has finished or soon will. Respond to this client as to a retry.
    const again = yield* this.#claims.claimOrResponse(at, work);
    if ("answer" in again) return again.answer;
    yield* at.rowStatement(work, () => this.#release(at, again.claim));
    return this.#claims.conflict(0);
  }

  /**
   * Commits the effect and the stored response in one transaction. Returns null if another attempt has taken over the
   * key.
   */
  *#complete(at: SimulatedReplica, work: Work, claim: Claim): Process<StoredResponse | null> {
    const { ledger } = this.#options;
    const { order } = work;
    const effect = yield* at.statement(() => (order === null ? null : ledger.effectOf(order)));
    const response = effect === null ? invalidOrder() : this.#accepted(effect);
    const isHeld = yield* at.rowStatement(claim, () => this.#lockHeld(at, claim));
    if (!isHeld && !this.#has("zombie-overwrites-answer")) return null;
    if (!isHeld) return yield* at.rowStatement(claim, () => this.#overwrite(at, claim, response));
    yield* at.statement(() => {
      if (effect !== null && !this.#has("lost-effect")) ledger.add(effect);
      this.#finish(at, work, claim, response);
      at.store.unlock(claim);
    });
    return response;
  }

  #lockHeld({ store }: SimulatedReplica, claim: Claim): boolean {
    const isUnfenced = UNFENCED.some((defect) => this.#has(defect));
    const hasToken = this.#has("takeover-unconditional") && store.find(claim)?.token === claim.token;
    const isHeld = isUnfenced || hasToken || store.isHeldBy(claim);
    if (isHeld) store.lock(claim);
    return isHeld;
  }

  #overwrite({ store }: SimulatedReplica, claim: Claim, answer: StoredResponse): StoredResponse {
    store.change(claim, { answer });
    return answer;
  }

  #finish({ store }: SimulatedReplica, work: Work, claim: Claim, answer: StoredResponse): void {
    if (this.#has("record-left-in-progress") && work.order !== null) return;
    if (this.#has("validation-error-released") && work.order === null) {
      store.remove(claim);
      return;
    }
    store.change(claim, { state: "completed", answer, completedAt: this.#now });
  }

  *#executeWithoutKey(at: SimulatedReplica, request: HttpRequest): Process<StoredResponse> {
    const { ledger } = this.#options;
    const order = orderOf(request.body);
    if (order === null) return invalidOrder();
    if (failsOnPurpose(request)) return unavailable();
    yield* this.#work(at, request);
    const effect = ledger.effectOf(order);
    yield* at.statement(() => ledger.add(effect));
    return this.#accepted(effect);
  }

  *#work(at: SimulatedReplica, request: HttpRequest): Process {
    yield* at.work(this.#options.pace.work(WORK_MS + extraWorkMs(request)));
  }

  #accepted({ operation, columns }: Effect): StoredResponse {
    const isWrong = this.#has("wrong-amount-answered");
    const shown = isWrong ? { ...columns, amount: `${columns["amount"]}0` } : columns;
    return accepted({ operation, columns: shown }, this.#options.random.below(2 ** 32));
  }

  *#takeLock(): Process {
    while (this.#isLockTaken) yield this.#lockFreed;
    this.#isLockTaken = true;
  }

  #freeLock(): void {
    this.#isLockTaken = false;
    this.#lockFreed.notifyAll();
  }

  get #now(): Micros {
    return this.#options.time.now;
  }

  #has(defect: Defect): boolean {
    return this.#options.behaviour.has(defect);
  }
}

/** Does the request carry the header that marks a replay? */
function isMarked({ headers }: HttpRequest): boolean {
  return headers[REPLAYED_HEADER] !== undefined;
}
