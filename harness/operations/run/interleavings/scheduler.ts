/**
 * Runs one interleaving of two requests, one at each replica. The store proxies hold every statement, and the scheduler
 * releases one at a time. So nothing runs in parallel, and the same interleaving always gives the same result.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Side } from "../../../model/run/interleaving.ts";
import type { Micros } from "../../../model/target/operation.ts";
import { conflicts } from "../../../service/store-proxy/access.ts";
import { rowsIn, type Step } from "../../../service/store-proxy/held-session.ts";
import { afterResult, type MadeMove, type Move, type MoveId, otherSide } from "../../../service/store-proxy/move.ts";
import { type FinishedStep, pollingSide } from "../../../service/store-proxy/polling.ts";
import { type Followed, PlanFollower } from "./plan-follower.ts";
import { type LockOptions, ReleasedStep } from "./released-step.ts";
import { type HeldMove, type Request, type RequestOptions, ScheduledRequest } from "./scheduled-request.ts";

/** The most statements to release in one interleaving, in case the requests never end. */
const STEPS_MAX = 10_000;
const IDLE_MS = 2;

/**
 * The order in which to release statements. `sides` is the coarser form: it names the request
 * that continued wherever both could. With that format, batches are not split, and parallel statements are released in
 * arrival order.
 */
export type Schedule = { readonly moves: readonly MoveId[] } | { readonly sides: readonly Side[] };

export interface TimedStep extends FinishedStep, Pick<Step, "publishes" | "whole"> {
  readonly database: string;
  /** The step had to wait for a lock. */
  readonly hasWaited: boolean;
  /** How long the step had been held when its request ended without it. Zero if the request waited for the step. */
  readonly leftAfterMs: number;
  /** The time of the store's response. */
  readonly at: Micros;
  /** The time from the step's arrival at the proxy until the store's response. */
  readonly heldMs: number;
}

export interface Scheduled {
  /** The moves, in the order of their release. */
  readonly moves: readonly MadeMove[];
  /** The steps, in the order in which they ended. */
  readonly steps: readonly TimedStep[];
  /** The number of statements released by following the plan. The scheduler chose the later ones itself. */
  readonly planned: number;
  readonly followed: Followed;
  /**
   * True if the time ran out while both requests had statements left. Those statements ran in an uncontrolled order.
   */
  readonly isCutShort: boolean;
  /** False if at least one request finished without the scheduler's control. */
  readonly isHeldToEnd: boolean;
}

export interface SchedulerOptions extends RequestOptions, LockOptions {
  /**
   * Whether this statement can be released before the other pending statements of its request without hiding a race.
   */
  readonly isHarmless: (move: Move) => boolean;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
}

export async function runInterleaving(
  requests: readonly [Request, Request],
  schedule: Schedule,
  options: SchedulerOptions,
): Promise<Scheduled> {
  const moves: Made[] = [];
  using first = new ScheduledRequest(0, requests[0].proxy, options, () => moves.length);
  using second = new ScheduledRequest(1, requests[1].proxy, options, () => moves.length);
  const scheduler = new Scheduler([first, second], moves, schedule, options);
  const isPlanned = "moves" in schedule && schedule.moves.length > 0;
  for (const { proxy, keyNames } of requests) proxy.close(keyNames, { splitsBatches: "moves" in schedule });
  const responses: Promise<unknown>[] = [];
  try {
    for (const request of [first, second]) {
      responses.push(requests[request.side].send().finally(() => request.noteResponse()));
      if (!isPlanned || !options.habits.startsTogether) await request.settle();
    }
    return await scheduler.run();
  } finally {
    for (const { proxy } of requests) proxy.reopen();
    await Promise.all(responses);
  }
}

type Made = MadeMove & HeldMove & { readonly woken: Move[] };

class Scheduler {
  readonly #requests: readonly [ScheduledRequest, ScheduledRequest];
  readonly #moves: Made[];
  readonly #plan: PlanFollower;
  readonly #plannedSides: readonly Side[] | null;
  readonly #options: SchedulerOptions;
  readonly #steps: TimedStep[] = [];
  /** The number of times that both requests had a statement ready. It is the index into `#plannedSides`. */
  #choices = 0;
  readonly #blocked = new Set<ReleasedStep>();
  /** Requests that got a response of a store, and may not have reacted yet. */
  readonly #unsettled = new Set<ScheduledRequest>();
  /** True if the last statement ended a transaction or failed. A blocked statement may then have got its lock. */
  #mayHaveWoken = false;

  constructor(
    requests: readonly [ScheduledRequest, ScheduledRequest],
    moves: Made[],
    schedule: Schedule,
    options: SchedulerOptions,
  ) {
    this.#requests = requests;
    this.#moves = moves;
    this.#plan = new PlanFollower("moves" in schedule ? schedule.moves : []);
    this.#plannedSides = "sides" in schedule ? schedule.sides : null;
    this.#options = options;
  }

  async run(): Promise<Scheduled> {
    let planned = 0;
    if (!this.#plan.isOver) for (const request of this.#requests) this.#unsettled.add(request);
    while (this.#moves.length < STEPS_MAX && performance.now() < this.#options.until) {
      this.#options.signal.throwIfAborted();
      await this.#wakeBlocked();
      const isPlanned = !this.#plan.isOver;
      const polling = pollingSide(this.#steps, this.#plannedSides === null ? this.#options.habits.repeated : null);
      const move = isPlanned ? await this.#plan.next(this.#requests) : await this.#choose(polling);
      if (move !== null) await this.#make(move, polling);
      if (isPlanned) planned = this.#moves.length;
      else if (move === null && this.#requests.every(({ isDone }) => isDone)) break;
      else if (move === null) await sleep(IDLE_MS);
    }
    const isCutShort = !this.#requests.some(({ isDone }) => isDone) || !this.#plan.isOver;
    const isHeldToEnd = this.#requests.every(({ isDone }) => isDone);
    const made = { moves: this.#moves, steps: this.#steps };
    return { ...made, planned, followed: this.#plan.followed, isCutShort, isHeldToEnd };
  }

  /** Prefers the request and the transaction of the previous move. Returns null if no request can continue now. */
  async #choose(polling: Side | null): Promise<HeldMove | null> {
    const last = this.#moves.at(-1);
    const isHarmless = (move: HeldMove): boolean => this.#plannedSides === null && this.#options.isHarmless(move);
    // Release harmless parallel statements that are already held before waiting for more.
    const current = last === undefined ? [] : this.#requests[last.side].ready;
    const harmless = current.length > 1 && polling === null ? current.find(isHarmless) : undefined;
    if (harmless !== undefined) return harmless;
    for (const request of this.#unsettled) await request.settle();
    this.#unsettled.clear();
    const usual = polling === null ? (last?.side ?? 0) : otherSide(polling);
    const side = (this.#isChoice(polling) ? this.#plannedSides?.[this.#choices] : undefined) ?? usual;
    const ready =
      [side, otherSide(side)].map((one) => this.#requests[one].ready).find(({ length }) => length > 0) ?? [];
    const open = this.#plannedSides === null && last?.step.session.isInTransaction ? last.step.session : null;
    return ready.find(isHarmless) ?? ready.find(({ step }) => step.session === open) ?? ready[0] ?? null;
  }

  #isChoice(polling: Side | null): boolean {
    return polling === null && this.#requests.every(({ ready }) => ready.length > 0);
  }

  async #make(move: HeldMove, polling: Side | null): Promise<void> {
    // Skip a statement that is no longer held. Its session may have ended while the scheduler waited.
    if (move.step.session.held !== move.step) return;
    if (this.#isChoice(polling)) this.#choices += 1;
    const made: Made = { ...move, polling, woken: [] };
    this.#moves.push(made);
    const storeProxies = this.#requests.map(({ proxy }) => proxy);
    const released = new ReleasedStep(move, storeProxies, this.#options);
    await released.untilOverOrBlocked(this.#meetsOpenTransaction(move));
    if (released.result === null) {
      this.#blocked.add(released);
      this.#requests[move.side].blocked += 1;
      return;
    }
    const { result, hasChangedNothing = false, hasOnlyLocked } = released.result;
    const hasFoundNothing = move.step.whole === undefined && (rowsIn(result) === 0 || result === "null");
    this.#moves.splice(-1, 1, afterResult(made, hasChangedNothing, hasFoundNothing));
    this.#finish(move, result, false, hasOnlyLocked && !move.access.locks.has("*"));
  }

  #meetsOpenTransaction({ step: { session }, access }: HeldMove): boolean {
    return this.#moves.some(
      ({ step, access: earlier }) =>
        step.session !== session && step.session.isInTransaction && conflicts(access, earlier),
    );
  }

  #finish(move: HeldMove, result: string, hasWaited: boolean, hasOnlyLocked = false): void {
    const { side, step, access } = move;
    const { statement, publishes, identity, heldAt, session, whole } = step;
    const request = this.#requests[side];
    this.#mayHaveWoken ||= access.publishes.size > 0 || result.startsWith("error");
    this.#steps.push({
      ...{ side, statement, publishes, identity, result, hasWaited, whole, database: session.database },
      heldMs: performance.now() - heldAt,
      leftAfterMs: Math.max(0, request.respondedAt - heldAt),
      at: this.#options.now(),
    });
    if (request.deliver(move, hasOnlyLocked)) this.#unsettled.add(request);
  }

  async #wakeBlocked(): Promise<void> {
    const mayHaveWoken = this.#mayHaveWoken;
    this.#mayHaveWoken = false;
    for (const released of this.#blocked) {
      if (mayHaveWoken || this.#mayHaveWoken)
        await released.untilOverOrBlocked(this.#meetsOpenTransaction(released.move));
      if (released.result === null) continue;
      this.#blocked.delete(released);
      this.#requests[released.move.side].blocked -= 1;
      this.#moves.at(-1)?.woken.push(released.move);
      this.#finish(released.move, released.result.result, true);
    }
  }
}
