/** Runs and records the interleavings of one pair of requests from one start state, one at a time. */

import { setTimeout as sleep } from "node:timers/promises";
import { FLOOR_SWITCHES, type InterleavingLimits, type Side } from "../../../model/run/interleaving.ts";
import { assumedLeaseMs, isToldToWait } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan, InterleavingPair } from "../../../model/run/scenario.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { namesOfKey } from "../../../model/target/key-forms.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { type Interleaving, InterleavingSearch, levelOf } from "../../../service/store-proxy/interleaving-search.ts";
import { isSuccess } from "../sending/sender.ts";
import { InterleavingCoverage } from "./interleaving-coverage.ts";
import type { InterleavingTools } from "./interleaving-tools.ts";
import { LostRequests } from "./lost-requests.ts";
import { recordInterleaving } from "./record-interleaving.ts";
import type { Request } from "./scheduled-request.ts";
import { runInterleaving, type Schedule, type Scheduled, type SchedulerOptions } from "./scheduler.ts";
import { hasMetTimeLimit } from "./time-limits.ts";

/**
 * How many lost requests, which leave an orphaned claim, are prepared in advance. More could not be used within a short
 * retention.
 */
const LOST = { least: 4, most: 24 };
/**
 * How long requests may be held. Some database clients abort a transaction after as little as 5 s. For a slow target,
 * the interleavings that a pass requires may use up to a share of the timeout.
 */
const HELD = { ms: 4_000, timeoutShare: 0.8 };

export type CaseTools = InterleavingTools & Pick<SchedulerOptions, "blockersOf" | "catalogueOf" | "habits">;

export class InterleavingCase {
  readonly coverage: InterleavingCoverage;
  /** Null if this case does not start from an orphaned claim. */
  readonly lost: LostRequests | null;
  readonly #case: InterleavingPair;
  readonly #limits: InterleavingLimits;
  readonly #tools: CaseTools;
  readonly #search: InterleavingSearch;
  /** An interleaving that did not run in the planned order, and gets a second try. */
  #retry: Interleaving | null = null;
  #operations = 0;
  /** Requests that got a server error, or no response. */
  readonly #failed = new WeakSet<BuiltAttempt>();
  readonly #succeeded = new WeakSet<BuiltAttempt>();

  constructor(given: InterleavingPair, limits: InterleavingLimits, tools: CaseTools) {
    this.#case = given;
    this.#limits = limits;
    this.#tools = tools;
    this.#search = new InterleavingSearch(
      !given.isSymmetric ? "none" : given.start === "orphaned" ? "everywhere" : "at-start",
    );
    this.coverage = new InterleavingCoverage(tools.catalogueOf);
    this.lost = given.start === "orphaned" ? new LostRequests(tools) : null;
  }

  /** The number of switches between the two requests in the next interleaving. */
  get level(): number {
    if (this.#limits.only !== undefined) return 0;
    return this.#retry === null ? this.#search.level : levelOf(this.#retry);
  }

  /** Whether the next interleaving belongs to the floor, the minimum that a pass requires. */
  get isAtFloor(): boolean {
    return this.#hasFloor && this.level <= FLOOR_SWITCHES;
  }

  /** How many of the known interleavings can still run within the limits. */
  get wanted(): number {
    const { only, switchesMax, counts } = this.#limits;
    if (this.lost?.reason) return 0;
    if (only !== undefined) return only.times - this.coverage.runs;
    const allowed = Math.max(0, Math.ceil((counts?.[this.#case.start] ?? Infinity) - this.coverage.weight));
    return Math.min(this.#left(switchesMax ?? Infinity), allowed);
  }

  get lacksLostRequests(): boolean {
    const { lost, wanted } = this;
    if (lost === null || wanted === 0) return false;
    const least = this.coverage.runs === 0 && this.#limits.only === undefined ? LOST.least : 0;
    // Prepare extra requests now, so that their leases have expired when further interleavings are discovered.
    const expected = this.#limits.isWhole && this.#limits.only === undefined ? 2 * wanted : wanted;
    return lost.count < Math.min(Math.max(expected, least), LOST.most);
  }

  get isFresh(): boolean {
    return this.#case.start === "fresh";
  }

  async loseRequest(): Promise<void> {
    const operation = await this.#newOperation();
    const built = this.#build(0, operation, 0);
    await this.lost?.add(operation, built, this.#request(built, 0));
  }

  /**
   * Runs the next interleaving. `until` is the `performance.now()` time after which the proxy stops holding statements.
   */
  async runNext(until: number): Promise<void> {
    const { stage } = this.#tools;
    const begunAt = performance.now();
    const heldMs = this.isAtFloor || this.#limits.isWhole ? stage.timeoutMs * HELD.timeoutShare : 0;
    const interleaving = this.#limits.only === undefined ? (this.#retry ?? this.#search.next()) : null;
    const operation = this.lost?.take() ?? (await this.#startedOperation());
    const pair = [this.#build(0, operation, 0), this.#build(1, operation, 1)] as const;
    const from = stage.now();
    const scheduled = await runInterleaving(
      [this.#request(pair[0], 0), this.#request(pair[1], 1)],
      this.#scheduleOf(interleaving),
      {
        ...this.#tools,
        isHarmless: (move) => this.#search.isHarmless(move),
        now: stage.now,
        signal: stage.signal,
        until: Math.min(until, performance.now() + Math.max(HELD.ms, heldMs)),
      },
    );
    this.#excuse(pair, scheduled, from);
    if (interleaving !== null) this.#learn(interleaving, scheduled);
    recordInterleaving(this.#tools, { start: this.#case.start, endpoint: pair[0].attempt.endpoint }, pair, {
      ...scheduled,
      number: this.coverage.runs + 1,
    });
    // Do not retry after two successes that follow a lost request. No client would, and the retry could hide a lost
    // effect.
    const hasStopped =
      this.lost !== null && this.#case.isSymmetric && pair.every((built) => this.#succeeded.has(built));
    if (!hasStopped) await this.#retryRequests(operation);
    // Check the rules now, so that a row that names no operation is attributed to this interleaving.
    await stage.state.rules?.look(stage.signal);
    this.coverage.add(scheduled, performance.now() - begunAt);
  }

  /**
   * Retries the interrupted requests that no interleaving used, and records how many interleavings ran and how many are
   * left.
   */
  async finish(): Promise<void> {
    const { stage, scenario, send } = this.#tools;
    const { lost, coverage } = this;
    while (lost !== null && lost.count > 0) {
      if (lost.readyInMs > 0) await sleep(lost.readyInMs, undefined, { signal: stage.signal });
      await send(this.#build(0, lost.take() ?? 0, 1));
    }
    const { only, isWhole } = this.#limits;
    const reason = lost?.reason ?? coverage.warning;
    // Report nothing as left if only one interleaving was requested, or if the target cannot reach this start state.
    const left = only !== undefined || (lost?.reason && coverage.runs === 0) ? 0 : this.#left();
    const advice = isWhole ? "--budget" : "explore";
    const belowFloor = this.#hasFloor ? coverage.belowFloor(this.#left(FLOOR_SWITCHES), advice) : null;
    const gaps = [...coverage.gaps, ...(belowFloor === null || isWhole ? [] : [belowFloor])];
    stage.journal.record({
      ...{ type: "explored", at: stage.now(), scenario, endpoint: this.#case.pair[0].endpoint, left },
      start: this.#case.start,
      played: coverage.runs,
      switches: left === 0 ? null : this.level - 1,
      ...(reason !== null && { reason }),
      ...(gaps.length > 0 && { gaps }),
      ...(belowFloor !== null && isWhole && { belowFloor }),
    });
  }

  get #hasFloor(): boolean {
    const { floorMs, only } = this.#limits;
    return floorMs !== undefined && only === undefined && this.#case.isSymmetric && this.isFresh;
  }

  #left(levelMax = Infinity): number {
    return this.#search.left(levelMax) + Number(this.#retry !== null && this.level <= levelMax);
  }

  #scheduleOf(interleaving: Interleaving | null): Schedule {
    const { moves, sides = [] } = this.#limits.only ?? { moves: interleaving?.plan };
    return moves === undefined ? { sides } : { moves };
  }

  #learn(interleaving: Interleaving, { moves, planned, followed, isCutShort }: Scheduled): void {
    const { givenUp } = this.coverage;
    const isLastTry = this.#retry !== null || this.#limits.floorMs === undefined;
    if (followed !== "exactly") this.#tools.habits.startsTogether = false;
    this.#retry = isLastTry || (followed === "exactly" && !isCutShort) ? null : interleaving;
    if (this.#retry !== null) return;
    if (followed !== "not") this.#search.learn(interleaving, moves, planned);
    if (isCutShort) givenUp.cutShort += 1;
    else if (followed === "not") givenUp.notFollowed += 1;
    if (isCutShort && levelOf(interleaving) <= FLOOR_SWITCHES) givenUp.cutShortOfFloor += 1;
  }

  /**
   * Records a fault for each request that may have timed out because it was held, so that the service is not blamed.
   */
  #excuse(pair: readonly BuiltAttempt[], { isHeldToEnd, steps }: Scheduled, from: number): void {
    const { stage, recordFault } = this.#tools;
    const reached = pair.filter((built, side) => {
      const own = steps.filter((step) => step.side === side);
      return (
        !isHeldToEnd ||
        stage.running.storeProxies[side]?.hasLostSession ||
        hasMetTimeLimit(own, this.#failed.has(built))
      );
    });
    for (const built of reached) recordFault("held-statement", built, from);
    if (reached.some((built) => this.#failed.has(built))) this.coverage.excused += 1;
  }

  #request(built: BuiltAttempt, side: Side): Request {
    const proxy = this.#tools.stage.running.storeProxies[side];
    if (proxy === undefined) throw new Error("an interleaving needs two replicas with a store proxy each");
    const { key } = built.attempt;
    const send = async (): Promise<void> => {
      const outcome = (await this.#tools.send(built))?.outcome;
      if (outcome?.kind !== "responded" || meantStatus(outcome) >= 500) this.#failed.add(built);
      else if (isSuccess(this.#tools.stage.target, built.attempt, outcome)) this.#succeeded.add(built);
    };
    return { proxy, keyNames: key === null ? [] : namesOfKey(key), send };
  }

  /** Prepares an operation with a fresh or a finished key, and returns its number. */
  async #startedOperation(): Promise<number> {
    const operation = await this.#newOperation();
    if (this.#case.start === "finished") await this.#tools.send(this.#build(0, operation, 0));
    return operation;
  }

  async #newOperation(): Promise<number> {
    this.#operations += 1;
    await this.#tools.prepare(this.#case.pair.map((plan) => renamed(plan, this.#operations)));
    return this.#operations;
  }

  #build(side: Side, operation: number, replica: number): BuiltAttempt {
    return this.#tools.build({ ...renamed(this.#case.pair[side], operation), replica });
  }

  /** Retries the requests after an interleaving, to see whether the key reached a final response, and which one. */
  async #retryRequests(operation: number): Promise<void> {
    const { contract } = this.#tools.stage.target;
    const retry = await this.#tools.send(this.#build(0, operation, 1));
    if (this.lost !== null && contract.leaseMs === "undocumented" && retry && isToldToWait(contract, retry.outcome)) {
      this.lost.reason = `a lost request still held its key after ${assumedLeaseMs(contract)} ms; set contract.leaseMs`;
    }
    if (!this.#case.isSymmetric) await this.#tools.send(this.#build(1, operation, 0));
  }
}

/** Copies a request plan with `number` added to its names, so that it becomes a separate operation with its own key. */
function renamed(plan: AttemptPlan, number: number): AttemptPlan {
  const { operation, key, reference } = plan;
  return {
    ...plan,
    operation: `${operation}-${number}`,
    ...(typeof key === "string" ? { key: key.replace(/\$\{uuid:([^}]+)\}/g, `\${uuid:$1-${number}}`) } : {}),
    ...(reference === undefined ? {} : { reference: `${reference}-${number}` }),
  };
}
