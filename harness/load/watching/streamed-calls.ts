/**
 * Assigns each outbound call of a load to the window of its operation. Unmatched calls are counted in `Conservation`.
 */

import { receiveMessageOnPort } from "node:worker_threads";
import QuickLRU from "quick-lru";
import { textWithIds } from "../../model/run/name-index.ts";
import { type Outbound, type OutboundCall, routeAt, siteOf } from "../../model/run/outbound.ts";
import { THREAD_CLOCK_MICROS } from "../../model/run/tolerances.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import { outboundCallOf } from "../../operations/run/record-calls.ts";
import type { CallBatch, EndedCall } from "../../service/mocks/mock-thread.ts";
import { Owners } from "../../service/mocks/owners.ts";
import type { SeenCall, Tie } from "../../service/mocks/seen-call.ts";
import { CALLS_OF_ONE_ID_MAX } from "../../service/mocks/settled-calls.ts";
import { Ties } from "../../service/mocks/ties.ts";
import type { AttemptListener } from "./sent-operations.ts";
import type { WatchParts } from "./watch-parts.ts";
import type { CallSettings } from "./watch-settings.ts";

/** How many recent names are counted. An id that many calls share repeats within this number. */
const NAMES_COUNTED = 20_000;

export class StreamedCalls implements AttemptListener {
  /** The routes that no sample called, and that got calls which match no operation. */
  readonly unexplained = new Set<string>();
  /** The dependencies whose mocks dropped a repeated call on the guess that they honour keys. */
  readonly guessed = new Set<string>();
  readonly #settings: CallSettings;
  readonly #parts: WatchParts;
  readonly #owners = new Owners();
  readonly #uses = new QuickLRU<string, number>({ maxSize: NAMES_COUNTED });
  // Never matches a call by timing, because too many requests are in flight during a load.
  readonly #ties = new Ties(this.#owners, {
    isLate: () => true,
    isCommon: (name) => (this.#uses.peek(name) ?? 0) > CALLS_OF_ONE_ID_MAX,
  });
  /** For each route: whether the service waits for the call before it responds. */
  readonly #awaited = new Map<string, boolean>();
  readonly #tied = new Map<number, OutboundCall[]>();
  readonly #called: Set<string>;
  #waiting: EndedCall[] = [];
  #refusedHosts: readonly string[] = [];
  #untiedAt: Micros = -1;
  /** The windows that were judged before any fault. They are judged again once a fault is injected. */
  readonly #calmWindows = new Set<number>();

  constructor(settings: CallSettings, parts: WatchParts) {
    this.#settings = settings;
    this.#parts = parts;
    this.#called = new Set(settings.called);
    for (const site of Object.values(settings.footprints).flat())
      this.#awaited.set(siteOf(site), site.isAwaited && this.#awaited.get(siteOf(site)) !== false);
  }

  note(attempt: Attempt, outcome: Outcome | null): void {
    if (outcome === null) this.#owners.noteSent(attempt);
    else this.#owners.names.noteIds(attempt, textWithIds(outcome));
  }

  noteSetup(reference: string, values: Readonly<Record<string, string>>): void {
    this.noteIds(reference, Object.values(values).join(" "));
  }

  noteIds(reference: string, ids: string): void {
    this.#owners.names.noteIds({ reference, key: null }, ids);
  }

  /** Processes the calls that arrived up to this time. */
  bookUntil(time: Micros): void {
    const atOf = ({ atMs }: EndedCall): Micros => this.#parts.spanOf(atMs, atMs).until;
    // Later calls stay in the message port, where they use less memory.
    while (this.#waiting.length === 0 || atOf(this.#waiting.at(-1) as EndedCall) <= time) if (!this.#receive()) break;
    const due = this.#waiting.filter((call) => atOf(call) <= time);
    this.#waiting = this.#waiting.filter((call) => atOf(call) > time);
    for (const call of due) this.#book(call, atOf(call));
    if (!this.#hasFault) return;
    for (const window of this.#calmWindows) this.#parts.changed.add(window);
    this.#calmWindows.clear();
  }

  /** Whether some calls after the response match no operation. Only their final count can then show a loss. */
  get hasUnnamedLateCalls(): boolean {
    const sites = Object.values(this.#settings.footprints).flat();
    return sites.some(({ due, isNamed }) => due !== undefined && !isNamed);
  }

  /**
   * A fault can affect a job of any window. So after a fault, a missing call stays undecided unless `comesBackMs` is
   * set.
   */
  get #hasFault(): boolean {
    return !this.#settings.outlastsFaults && this.#parts.sent.faultsAfter(0).length > 0;
  }

  /** Whether all write calls to this dependency went to routes that no sample is known to call. */
  isUnjudged(dependency: string): boolean {
    const isOwn = (site: string): boolean => routeAt(site).dependency === dependency;
    return [...this.unexplained].some(isOwn) && ![...this.#awaited.keys()].some(isOwn);
  }

  outboundOf(window: number): Outbound {
    const operations = this.#parts.sent.operationsOf(window);
    const [first] = operations.values();
    const isSettled = this.#settings.late.isSettled && !this.#hasFault;
    if (isSettled) this.#calmWindows.add(window);
    return {
      calls: this.#tied.get(window) ?? [],
      uncertain: this.#untiedAt >= (first?.from ?? Infinity) ? [...operations.keys()] : [],
      markers: {},
      late: { ...this.#settings.late, isSettled },
      footprints: this.#settings.footprints,
      called: [...this.#called],
      refusedHosts: this.#refusedHosts.map(this.#parts.clean),
    };
  }

  /** Frees the calls and ids of the windows that `SentOperations` has already dropped. */
  forget(): void {
    const { sent } = this.#parts;
    const isOld = (marker: string): boolean => sent.isForgotten(sent.windowOf(marker) ?? Infinity);
    for (const window of this.#tied.keys()) if (sent.isForgotten(window)) this.#tied.delete(window);
    for (const window of this.#calmWindows) if (sent.isForgotten(window)) this.#calmWindows.delete(window);
    this.#owners.forget(isOld);
    this.#ties.forget(isOld);
  }

  #receive(): boolean {
    const batch = receiveMessageOnPort(this.#settings.port)?.message as CallBatch | undefined;
    if (batch === undefined) return false;
    this.#refusedHosts = batch.refusedHosts;
    for (const call of batch.calls) {
      this.#waiting.push(call);
      this.#called.add(call.dependency);
      if (call.isDroppedOnGuess) this.guessed.add(call.dependency);
      if (call.noun !== null) for (const name of call.names) this.#uses.set(name, (this.#uses.peek(name) ?? 0) + 1);
    }
    return true;
  }

  #book(ended: EndedCall, at: Micros): void {
    const { sent, changed, clean, withSetup } = this.#parts;
    const call: SeenCall = { ...ended, ...UNSEEN, at };
    const tie = this.#tieOf(call);
    const operation = tie && sent.operationOf(tie.owner.reference);
    const window = tie && sent.windowOf(tie.owner.reference);
    if (tie === null || !operation || window === null) {
      this.#count(call);
      return;
    }
    const first = this.#ties.firstUseOf(call);
    this.#ties.learn(call, tie);
    const isOfSetup = at < operation.from && withSetup.includes(operation.endpoint);
    if (isOfSetup && this.#awaited.get(siteOf(call)) !== false) return;
    const calls = this.#tied.get(window) ?? [];
    this.#tied.set(window, calls);
    // Treats a second execution under the same key as a replay, because the mock forgets keys sooner than a real
    // provider.
    const isForgotten = first?.owner === tie.owner && call.result === "executed" && hasExecuted(calls, call, clean);
    const sharedWith = first !== undefined && first.owner !== tie.owner ? first.owner : null;
    calls.push(
      outboundCallOf({ call: isForgotten ? { ...call, result: "replayed" } : call, tie, sharedWith }, at, clean),
    );
    changed.add(window);
    if (call.noun !== null) this.#parts.noteWork("tied", at);
  }

  /**
   * An id or a provider key matches a call only to an operation that is still in flight, unless a job makes the call.
   */
  #tieOf(call: SeenCall): Tie | null {
    const tie = this.#ties.of(call);
    if (tie === null || tie.by === "name" || this.#awaited.get(siteOf(call)) !== true) return tie;
    return call.at <= (this.#parts.sent.operationOf(tie.owner.reference)?.until ?? 0) + THREAD_CLOCK_MICROS
      ? tie
      : null;
  }

  #count(call: SeenCall): void {
    const { sent, conservation, runId } = this.#parts;
    const [site, span] = [siteOf(call), { from: call.at - THREAD_CLOCK_MICROS, until: call.at }];
    const marker = call.names.find((name) => name.startsWith(`${runId}-`));
    const isLate = marker !== undefined && sent.isForgotten(sent.windowOf(marker) ?? Infinity);
    // Skips the markers of samples, and of setups whose operation has not begun.
    if (call.noun === null || (marker !== undefined && !isLate)) return;
    if (!this.#awaited.has(site) && call.made.undoes === undefined) {
      this.unexplained.add(site);
      return;
    }
    if (!isLate) this.#untiedAt = call.at;
    if (call.result === "declined") conservation.count(site, "unknown", span);
    if (call.result !== "executed") return;
    this.#parts.noteWork(site, call.at);
    if (this.#awaited.has(site)) conservation.count(site, isLate ? "late" : "usual", span);
    else for (const other of this.#awaited.keys()) conservation.count(other, "undone", span);
  }
}

/** Defaults for the fields of a call that only `run` can observe. */
const UNSEEN = {
  flights: [],
  lingering: [],
  followsInterruption: false,
  guess: null,
  isFired: false,
  isAwaited: false,
};

function hasExecuted(calls: readonly OutboundCall[], call: SeenCall, clean: (text: string) => string): boolean {
  const key = call.key && clean(call.key);
  return calls.some((one) => one.key === key && one.result === "executed" && siteOf(one) === siteOf(call));
}
