/**
 * Judges the windows (parts of the history) of a load while it runs. Effects can arrive late, so a window is judged
 * again when its effects change. It is checked a last time before its file is removed, or at the end.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { GroundTruthReading, StageName } from "../../model/run/event.ts";
import type { Shard } from "../../model/run/shard.ts";
import {
  EFFECT_WITHIN_MS,
  LATE_QUIET_FACTOR,
  LATE_QUIET_MS_MAX,
  QUIET_READINGS_MS,
  RESTLESS_MS,
  WATCHED_MICROS,
  WATCHED_UNFINISHED_MICROS,
  WINDOW_KEPT_MICROS,
} from "../../model/run/tolerances.ts";
import type { Micros } from "../../model/target/operation.ts";
import { watchWallClock } from "../../service/machine/wall-clock.ts";
import { withLoadProof } from "../proof/load-proof.ts";
import { Conservation } from "../watching/conservation.ts";
import { LoadWatch } from "../watching/load-watch.ts";
import { findingsAt, type LoadOutcome, withWatchFindings } from "../watching/watch-findings.ts";
import type { WatchSettings } from "../watching/watch-settings.ts";
import { retiredFindings } from "./account-findings.ts";
import { EffectReader, type EffectSources } from "./effect-reader.ts";
import { type Findings, gapOf, NO_FINDINGS, together, withoutLosses, withoutOpenLosses } from "./findings.ts";
import { collectGarbage } from "./garbage.ts";
import type { Activity, FromJudge, JudgeEnding } from "./judge-messages.ts";
import { JudgedWindow, type Observed, rowsIn } from "./judged-window.ts";
import { KeptWindows } from "./kept-windows.ts";

const BETWEEN_READINGS_MS = 1_000;
const FAILURES_MAX = 3;
/** How far the watcher may fall behind. Unprocessed calls and changes take memory and disk. */
const BEHIND_MICROS_MAX = 300_000_000;
/** The wait for a missing call ends early enough to leave two more checks plus this time before the deadline. */
const CONCLUDE_MS = 3_000;

const PARTIAL_EFFECTS =
  "effects are missing, even for the first or the last sample request. `effects` seems to return only a part of the rows, such as one page: make it return all";
const LATE_EFFECTS = `effects came more than ${WATCHED_UNFINISHED_MICROS / 1e6} s after their operations, which is too late to check them`;

export interface JudgeSettings {
  readonly sources: EffectSources;
  /** The folder of the reports. */
  readonly directory: string;
  readonly stage: StageName;
  readonly keepsAll: boolean;
  readonly shard: Shard;
  readonly run: LoadOutcome["run"];
  /** Null if the load watches neither tables nor calls. */
  readonly watch: WatchSettings | null;
  /** The moment that is time 0 in the histories, in milliseconds since 1970. */
  readonly origin: number;
}

interface Quiet {
  /** How long the service was quiet before the load ended. Null if the effects cannot be read. */
  readonly quietMs: number | null;
  /** Why a missing effect may still come, or null. */
  readonly doubt: string | null;
}

export class WindowJudge implements AsyncDisposable {
  /** The judge's deadline. Null while the traffic is still running. */
  ending: JudgeEnding | null = null;
  readonly #settings: JudgeSettings;
  readonly #tell: (message: FromJudge) => void;
  readonly #signal: AbortSignal;
  readonly #reader: EffectReader;
  readonly #clockSetMs = watchWallClock();
  readonly #windows: KeptWindows;
  #failure: string | null = null;
  #watch: LoadWatch | null = null;
  /** The marker (unique value) of a sample operation that succeeded before the load. */
  #firstMarker = "";
  #lastClosedAt: Micros = 0;

  /**
   * Reports each new finding through `tell` at once, because the load may end before the judge. Changes no file after
   * `signal` aborts.
   */
  constructor(settings: JudgeSettings, tell: (message: FromJudge) => void, signal: AbortSignal) {
    this.#settings = settings;
    this.#tell = tell;
    this.#signal = signal;
    this.#reader = new EffectReader(settings.sources, signal);
    this.#windows = new KeptWindows(settings.keepsAll);
  }

  /** Starts watching tables and calls. Call this before the first request. */
  async open(): Promise<void> {
    const { watch, sources, ...context } = this.#settings;
    this.#watch = watch && (await LoadWatch.open(watch, { ...sources, ...context, now: () => this.now() }));
  }

  /** `firstMarker` belongs to a plain operation that the service has acknowledged. */
  begin(firstMarker: string): Promise<void> {
    this.#firstMarker = firstMarker;
    return this.#reader.learn(firstMarker);
  }

  add(number: number, closedAt: Micros): void {
    this.#lastClosedAt = closedAt;
    this.#windows.add(new JudgedWindow(this.#settings.directory, number, closedAt));
  }

  /**
   * Whether the judge has only the responses. Then no effect can arrive late, and judging puts no load on the service.
   */
  get readsNothing(): boolean {
    const { sources } = this.#settings;
    return (
      !this.#watch?.tables &&
      !this.#watch?.calls &&
      !sources.file.effects &&
      !sources.file.totals &&
      sources.processorUrl === null
    );
  }

  /** Why the traffic must end, or null. */
  get reasonToStop(): string | null {
    if (this.ending !== null) return null;
    const because = this.#failure === null ? "" : ` (${this.#failure})`;
    const isOverdue = ({ verdict, closedAt }: JudgedWindow): boolean =>
      !verdict && this.now() - closedAt > BEHIND_MICROS_MAX;
    if (this.#watch !== null && this.#windows.live.some(isOverdue))
      return `the reading of table changes fell ${BEHIND_MICROS_MAX / 1e6} s behind${because}. Lower the rate, or add --no-watch`;
    const { excess } = this.#windows;
    return excess && excess + because;
  }

  /** Judges the new windows of the history. Checks old windows a last time, and deletes those that passed. */
  async catchUp(): Promise<void> {
    if (this.#settings.sources.isListed || !(await this.#follow(false))) return;
    const old = this.#windows.beyondBudget.filter(
      ({ closedAt, isFinal }) => this.now() - closedAt > WINDOW_KEPT_MICROS && (isFinal || this.#watch === null),
    );
    const due = this.#booked().filter((one) => one.verdict === null || old.includes(one));
    if ((await this.#judge(due)) !== "unreadable") await this.#windows.retire(old);
  }

  /**
   * Records the changes and calls up to now, in steps, and frees the windows that are final. Returns false if
   * unreadable effects stop it.
   */
  async #follow(isOver: boolean): Promise<boolean> {
    const watch = this.#watch;
    const time = this.now();
    // After a failed reading, continues only once the waiting windows are judged. Otherwise they would pile up in
    // memory.
    if (!isOver && this.#failure !== null) await this.#judge(this.#booked().filter(({ verdict }) => verdict === null));
    if (!isOver && this.#failure !== null && this.#booked().some(({ verdict }) => verdict === null)) return false;
    while (watch !== null) {
      this.#turnTo("changes");
      if (!(await watch.advance(time, isOver)) || (isOver && watch.bookedUntil === time)) break;
      const live = this.#booked().filter(({ isFinal }) => !isFinal);
      const isChanged = ({ number }: JudgedWindow): boolean => watch.parts.changed.has(number);
      if ((await this.#judge(live.filter((one) => one.verdict === null || isChanged(one)))) === "unreadable")
        return false;
      const final = live.filter(({ number, closedAt, verdict }) => {
        const isUnfinished = watch.isInterrupted(number) || lacksWrites(verdict);
        return watch.bookedUntil - closedAt > (isUnfinished ? WATCHED_UNFINISHED_MICROS : WATCHED_MICROS);
      });
      for (const window of final) window.isFinal = true;
      watch.forget(final.map(({ number }) => number));
    }
    return true;
  }

  /** The windows whose changes and calls are recorded, except for late ones. */
  #booked(): readonly JudgedWindow[] {
    return this.#windows.live.filter(({ closedAt }) => closedAt <= (this.#watch?.bookedUntil ?? Infinity));
  }

  /** Call this when the service is idle. `lastMarker` belongs to a plain operation sent after the load. */
  async finish(lastMarker: string | null, listed?: GroundTruthReading): Promise<Findings> {
    this.#reader.listed = listed;
    const windows = this.#windows;
    windows.reopenEvidence();
    const { quietMs, doubt } = await this.#judgeUntilQuiet();
    this.#turnTo("effects");
    const late = windows.hasRetired ? await this.#reader.duplicatesIn((one) => windows.isRetired(one)) : [];
    const ofLate = typeof late === "string" ? gapOf(unreadable(late)) : retiredFindings(late, this.now() / 1000);
    const ofReading = quietMs === null ? [gapOf(unreadable(this.#failure ?? ""))] : [];
    if (listed?.partial) ofReading.push(gapOf(listed.partial));
    const findings = this.#withWatch([ofLate, ...ofReading].reduce(together, windows.findings), quietMs);
    this.#tell({ type: "judged", findings, windows: [] });
    this.#turnTo("judging");
    await windows.retire(windows.beyondBudget);
    if (findings.violations.length === 0) return await this.#withProof(findings, quietMs);
    if (!hasLosses(findings)) return findings;
    if (doubt !== null) return withoutOpenLosses(findings, doubt);
    const conservation = this.#watch?.parts.conservation;
    if (conservation?.total("late", conservation.places)) return withoutLosses(findings, LATE_EFFECTS);
    const markers = [this.#firstMarker, ...(lastMarker === null ? [] : [lastMarker])];
    const shown = await Promise.all(markers.map((marker) => this.#reader.shows(marker)));
    return shown.includes(false) ? withoutLosses(findings, PARTIAL_EFFECTS) : findings;
  }

  #withWatch(findings: Findings, quietMs: number | null): Findings {
    const watch = this.#watch;
    return watch === null ? findings : withWatchFindings(findings, watch, { run: this.#settings.run, quietMs });
  }

  async #withProof(findings: Findings, quietMs: number | null): Promise<Findings> {
    const { at = Infinity, isHurried = false } = this.ending ?? {};
    if (quietMs === null || isHurried || (at - this.now()) / 1000 < CONCLUDE_MS) return findings;
    const watch = this.#watch;
    const outcome = { run: this.#settings.run, quietMs, isLimited: findings.limited > 0 };
    return await withLoadProof(findings, this.#windows.live, {
      conservation: watch?.parts.conservation ?? new Conservation(),
      endedAt: this.now(),
      findingsAt: (conservation, id) => (watch === null ? NO_FINDINGS : findingsAt(conservation, id, watch, outcome)),
    });
  }

  /** Judges until the service stops writing, or the deadline ends it. Waits for a missing effect even after Ctrl-C. */
  async #judgeUntilQuiet(): Promise<Quiet> {
    // Lets the watcher catch up first, so that its delay is not counted as the service's.
    await this.#follow(true);
    const began = performance.now();
    const lateMs = this.#watch?.tables?.sampled.lateMs ?? 0;
    const { calls, comesBackMs } = this.#settings.watch ?? {};
    const hasFaults = (this.#watch?.parts.sent.faultsAfter(0).length ?? 0) > 0;
    const patienceMs = Math.max(calls?.patienceMs ?? 0, hasFaults && comesBackMs ? comesBackMs + EFFECT_WITHIN_MS : 0);
    const countsCalls = this.#watch?.calls?.hasUnnamedLateCalls ?? false;
    // The quiet period began with the last response, so the time spent judging counts towards it.
    let changedAt = began - (this.now() - this.#lastClosedAt) / 1000;
    for (let looks = 1, failures = 0; ; looks += 1) {
      const from = performance.now();
      await this.#follow(true);
      // Unjudged windows come first, in case there is not enough time for all.
      const result = await this.#judge(
        this.#windows.live.toSorted((a, b) => Number(!!a.verdict) - Number(!!b.verdict)),
      );
      failures = result === "unreadable" ? failures + 1 : 0;
      if (failures === FAILURES_MAX)
        return { quietMs: null, doubt: patienceMs > 0 ? "the wait for late calls ended early" : null };
      if (this.readsNothing) return { quietMs: 0, doubt: null };
      // Effects from an HTTP list need no further wait. The main thread has already polled the list until it stopped
      // changing.
      if (this.#reader.listed && result !== "unreadable") return { quietMs: EFFECT_WITHIN_MS, doubt: null };
      if (result === "changed") changedAt = performance.now();
      const { at = Infinity, isHurried = false } = this.ending ?? {};
      const hasTime = (at - this.now()) / 1000 > 2 * (performance.now() - from + BETWEEN_READINGS_MS) + CONCLUDE_MS;
      const mayLack = countsCalls || hasLosses(this.#windows.findings);
      const stableMs = mayLack || !isHurried ? Math.max(EFFECT_WITHIN_MS, mayLack && hasTime ? patienceMs : 0) : 0;
      const quietMs = stableMs && Math.max(stableMs, Math.min(LATE_QUIET_FACTOR * lateMs, LATE_QUIET_MS_MAX));
      const idleMs = this.#watch?.idleMs(countsCalls || from - began < RESTLESS_MS) ?? Infinity;
      // Needs two checks, because one cannot show whether the service is still writing.
      const isQuiet = looks > 1 && from - changedAt >= stableMs && idleMs >= quietMs;
      if (result !== "unreadable" && (stableMs === 0 || isQuiet)) {
        const doubt = `late work may take ${Math.round(patienceMs / 1000)} s, and the load had to end before that`;
        return { quietMs, doubt: mayLack && stableMs < patienceMs ? doubt : null };
      }
      this.#tell({ type: "looked", isChanging: result === "changed" || idleMs < EFFECT_WITHIN_MS });
      this.#turnTo("waiting");
      const leftMs = Math.max(changedAt + stableMs, from + quietMs - idleMs) - performance.now();
      const pauseMs = result === "unreadable" ? Infinity : Math.max(QUIET_READINGS_MS, Math.ceil(leftMs) + 1);
      await sleep(Math.min(BETWEEN_READINGS_MS, pauseMs));
    }
  }

  /**
   * Reads the effects of these windows, and judges them. Returns `changed` if the effects of an already judged window
   * have changed.
   */
  async #judge(windows: readonly JudgedWindow[]): Promise<"same" | "changed" | "unreadable"> {
    let result: "same" | "changed" = "same";
    for (const left = [...windows]; left.length > 0; ) {
      collectGarbage();
      const batch = left.splice(0, this.#reader.windowsAtOnce);
      this.#turnTo("effects");
      const readings = await this.#reader.readWindows(batch.map(({ number }) => number));
      const observed = { at: this.now(), stage: this.#settings.stage, clockSetMs: this.#clockSetMs() };
      let isSliding: boolean | undefined;
      for (const window of batch) {
        const reading = readings.get(window.number);
        this.#failure = reading?.failure ?? null;
        if (reading === undefined || reading.failure !== null) return "unreadable";
        // A query may return only the latest effects. An effect that was seen earlier is then not lost.
        const isShorter = rowsIn(reading) < window.rows;
        if (isShorter) isSliding ??= (await this.#reader.shows(this.#firstMarker)) === false;
        const hadVerdict = window.verdict !== null;
        const isNew = await this.#judgeOne(window, isShorter && isSliding ? null : { ...observed, reading });
        if (isNew && hadVerdict) result = "changed";
      }
    }
    return result;
  }

  async #judgeOne(window: JudgedWindow, observed: Observed | null): Promise<boolean> {
    this.#turnTo("judging");
    const watch = window.isFinal ? null : this.#watch;
    const { number, verdict: before } = window;
    const events =
      watch !== null && (before === null || watch.parts.changed.has(number)) ? watch.eventsOf(number) : null;
    const isNew = await window.judgeBy(observed, events);
    if (window.verdict === before) return isNew;
    watch?.noteShares(number, window.verdict?.shares ?? []);
    const findings = this.#withWatch(this.#windows.findings, null);
    this.#tell({ type: "judged", findings, windows: before === null ? [number] : [] });
    return isNew;
  }

  /** Reports the current activity to the main thread. Throws if the load has stopped waiting for the judge. */
  #turnTo(activity: Activity): void {
    this.#signal.throwIfAborted();
    this.#tell({ type: "doing", activity });
  }

  now(): Micros {
    return Math.round((performance.timeOrigin + performance.now() - this.#settings.origin) * 1000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#watch?.[Symbol.asyncDispose]();
  }
}

function lacksWrites(verdict: Findings | null): boolean {
  const { violations = [], weakEvidence = [] } = verdict ?? {};
  return violations.some(({ harm }) => harm === "lost") || weakEvidence.some(({ harms }) => harms?.includes("lost"));
}

function hasLosses({ violations }: Findings): boolean {
  return violations.some(({ harm }) => harm === "lost");
}

function unreadable(failure: string): string {
  return `the effects could not be read: ${failure}`;
}
