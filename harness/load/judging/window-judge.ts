/**
 * Judges the windows of a load while it runs. An effect can come late, so a verdict is not final at once: a window is
 * judged again if its ground truth has changed. It gets a last look before its file is removed, or at the end.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { watchWallClock } from "../../environment/wall-clock.ts";
import { atMostOneEffect } from "../../judge/invariants/at-most-one-effect.ts";
import type { StageName } from "../../model/run/event.ts";
import type { Shard } from "../../model/run/shard.ts";
import type { Micros } from "../../model/target/operation.ts";
import { EFFECT_WITHIN_MS } from "../../probes/ground-truth.ts";
import { LoadWatch } from "../watching/load-watch.ts";
import { type LoadOutcome, withWatchFindings } from "../watching/watch-findings.ts";
import type { WatchSettings } from "../watching/watch-settings.ts";
import { EffectReader, type EffectSources } from "./effect-reader.ts";
import { type Findings, gapOf, lateDuplicates, NO_FINDINGS, together, withoutLosses } from "./findings.ts";
import { collectGarbage } from "./garbage.ts";
import { JudgedWindow, type Observed, rowsIn } from "./judged-window.ts";

const MIB = 1024 * 1024;
/** The latest windows stay on disk up to this size, also if they passed. */
const KEPT_BYTES = 64 * MIB;
/** During the load, a window stays at least this long for its late effects. */
const KEPT_MICROS = 30_000_000;
/** The load ends when windows that did not pass take this much, or windows that wait for the judge. */
const EVIDENCE_BYTES_MAX = 256 * MIB;
const UNJUDGED_BYTES_MAX = 2_048 * MIB;
/** At the end, the ground truth must not change for `EFFECT_WITHIN_MS`, within this time. */
const QUIET_WITHIN_MS = 60_000;
const BETWEEN_READINGS_MS = 1_000;
const FAILURES_MAX = 3;
/** The watch keeps a window for this long: longer if the service may still work on it, or if it lacks a write. */
const WATCHED_MICROS = { usual: 15_000_000, unfinished: 120_000_000 };
/** What names no operation and goes on for longer than this after the load is the work of a job. */
const RESTLESS_MS = 15_000;
/** The calls and changes that wait for the watch take memory and disk. */
const BEHIND_MICROS_MAX = 300_000_000;
const LATE_QUIET_MS_MAX = 6_000;

const PARTIAL_EFFECTS =
  "effects are missing, even for the first or the last sample request. `effects` seems to return only a part of the rows, such as one page: make it return all";
const LATE_EFFECTS = `effects came more than ${WATCHED_MICROS.unfinished / 1e6} s after their operations, which is too late to check them`;

export interface JudgeSettings {
  readonly sources: EffectSources;
  /** The folder of the reports. */
  readonly directory: string;
  readonly stage: StageName;
  readonly keepsAll: boolean;
  readonly shard: Shard;
  readonly run: LoadOutcome["run"];
  /** Null: the load watches neither tables nor calls. */
  readonly watch: WatchSettings | null;
  /** When the clock of the histories began, in milliseconds since 1970. */
  readonly origin: number;
}

export class WindowJudge implements AsyncDisposable {
  readonly #settings: JudgeSettings;
  readonly #reader: EffectReader;
  readonly #clockSetMs = watchWallClock();
  /** Those whose verdict can still change, in the order in which they were closed. */
  readonly #windows = new Map<number, JudgedWindow>();
  /** Those that stay on disk, because they did not pass. */
  readonly #evidence: JudgedWindow[] = [];
  /** Those that passed, with harm that the target file documents. */
  readonly #limited = new Set<number>();
  /** Of the windows that passed and are retired. */
  #settled = NO_FINDINGS;
  #failure: string | null = null;
  #watch: LoadWatch | null = null;
  /** The marker of a plain operation before the load. */
  #firstMarker = "";
  /** The pause in the service's work that ends the load. */
  #quietMs = 0;

  constructor(settings: JudgeSettings) {
    this.#settings = settings;
    this.#reader = new EffectReader(settings.sources);
  }

  /** Call it before the first request. */
  async open(): Promise<void> {
    const { watch, sources, ...context } = this.#settings;
    this.#watch = watch && (await LoadWatch.open(watch, { ...sources, ...context, now: () => this.now() }));
  }

  /** `firstMarker`: of a plain operation that the service has acknowledged. */
  begin(firstMarker: string): Promise<void> {
    this.#firstMarker = firstMarker;
    return this.#reader.learn(firstMarker);
  }

  async add(number: number, closedAt: Micros): Promise<void> {
    this.#windows.set(number, await JudgedWindow.open(this.#settings.directory, number, closedAt));
  }

  get findings(): Findings {
    const verdicts = [...this.#evidence, ...this.#windows.values()].flatMap(({ verdict }) => verdict ?? []);
    return verdicts.reduce<Findings>(together, this.#settled);
  }

  /** Why the load must end, or null. */
  get reasonToStop(): string | null {
    const isOverdue = ({ verdict, closedAt }: JudgedWindow): boolean =>
      !verdict && this.now() - closedAt > BEHIND_MICROS_MAX;
    if (this.#watch !== null && [...this.#windows.values()].some(isOverdue))
      return `the reading of table changes fell ${BEHIND_MICROS_MAX / 1e6} s behind${this.#failure === null ? "" : ` (${this.#failure})`}. Lower the rate, or add --no-watch`;
    if (this.#settings.keepsAll) return null;
    if (bytesOf(this.#evidence) > EVIDENCE_BYTES_MAX)
      return `the histories that did not pass fill ${EVIDENCE_BYTES_MAX / MIB} MiB`;
    const unjudged = [...this.#windows.values()].filter(({ verdict }) => verdict === null);
    if (bytesOf(unjudged) <= UNJUDGED_BYTES_MAX) return null;
    return `${UNJUDGED_BYTES_MAX / MIB} MiB of recorded requests are still not checked${this.#failure === null ? "" : ` (${this.#failure})`}`;
  }

  /** Judges the new windows, and retires the old ones. */
  async catchUp(): Promise<void> {
    if (!(await this.#follow(false))) return;
    const old = this.#beyondBudget().filter(
      ({ closedAt, isFinal }) => this.now() - closedAt > KEPT_MICROS && (isFinal || this.#watch === null),
    );
    const due = this.#booked().filter((one) => one.verdict === null || old.includes(one));
    if ((await this.#judge(due)) !== "unreadable") await this.#retire(old);
  }

  /** Books the changes and calls up to now, in steps, and frees the windows that are final. False: it must wait. */
  async #follow(isOver: boolean): Promise<boolean> {
    const watch = this.#watch;
    const time = this.now();
    // Windows that cannot be judged would stay in memory.
    if (!isOver && this.#failure !== null) await this.#judge(this.#booked().filter(({ verdict }) => verdict === null));
    if (!isOver && this.#failure !== null && this.#booked().some(({ verdict }) => verdict === null)) return false;
    while (await watch?.advance(time, isOver)) {
      if (watch === null || (isOver && watch.bookedUntil === time)) break;
      const live = this.#booked().filter(({ isFinal }) => !isFinal);
      const isChanged = ({ number }: JudgedWindow): boolean => watch.parts.changed.has(number);
      if ((await this.#judge(live.filter((one) => one.verdict === null || isChanged(one)))) === "unreadable")
        return false;
      const final = live.filter(({ number, closedAt, verdict }) => {
        const isUnfinished = watch.isInterrupted(number) || lacksWrites(verdict);
        return watch.bookedUntil - closedAt > WATCHED_MICROS[isUnfinished ? "unfinished" : "usual"];
      });
      for (const window of final) window.isFinal = true;
      watch.forget(final.map(({ number }) => number));
    }
    return true;
  }

  /** The windows whose changes and calls are booked, apart from late ones. */
  #booked(): readonly JudgedWindow[] {
    return [...this.#windows.values()].filter(({ closedAt }) => closedAt <= (this.#watch?.bookedUntil ?? Infinity));
  }

  /** Call it when the service is idle. `lastMarker`: of a plain operation after the load. */
  async finish(lastMarker: string | null, isHurried: boolean): Promise<Findings> {
    // An effect that was missing may have come since.
    for (const window of this.#evidence.splice(0)) this.#windows.set(window.number, window);
    const gaps = await this.#judgeUntilQuiet(isHurried ? 0 : EFFECT_WITHIN_MS);
    const isRetired = (window: number): boolean => !this.#windows.has(window) && !this.#limited.has(window);
    const late = this.#settled.operations > 0 ? await this.#reader.duplicatesIn(isRetired) : [];
    const ofLate =
      typeof late === "string"
        ? gapOf(unreadable(late))
        : lateDuplicates(late, atMostOneEffect.statement, this.now() / 1000);
    const ofWindows = [ofLate, ...gaps.map(gapOf)].reduce(together, this.findings);
    const outcome = { run: this.#settings.run, quietMs: gaps.length === 0 ? this.#quietMs : null };
    const findings = this.#watch === null ? ofWindows : withWatchFindings(ofWindows, this.#watch, outcome);
    await this.#retire(this.#beyondBudget());
    if (!findings.violations.some(({ harm }) => harm === "lost")) return findings;
    if (gaps[0] !== undefined && this.#settings.watch?.calls?.patienceMs) return withoutLosses(findings, gaps[0]);
    const conservation = this.#watch?.parts.conservation;
    if (conservation?.total("late", conservation.places)) return withoutLosses(findings, LATE_EFFECTS);
    const markers = [this.#firstMarker, ...(lastMarker === null ? [] : [lastMarker])];
    const shown = await Promise.all(markers.map((marker) => this.#reader.shows(marker)));
    return shown.includes(false) ? withoutLosses(findings, PARTIAL_EFFECTS) : findings;
  }

  /** Resolves to the reasons why the verdicts are not final. A missing effect is waited for also in a hurry. */
  async #judgeUntilQuiet(usualMs: number): Promise<readonly string[]> {
    // A watch that is behind takes its time, which is not the service's delay.
    await this.#follow(true);
    const began = performance.now();
    const lateMs = this.#watch?.tables?.sampled.lateMs ?? 0;
    const patienceMs = this.#settings.watch?.calls?.patienceMs ?? 0;
    const countsCalls = this.#watch?.calls?.hasUnnamedLateCalls ?? false;
    for (let changedAt = began, failures = 0; ; await sleep(BETWEEN_READINGS_MS)) {
      const from = performance.now();
      await this.#follow(true);
      const result = await this.#judge([...this.#windows.values()]);
      failures = result === "unreadable" ? failures + 1 : 0;
      if (failures === FAILURES_MAX) return [unreadable(this.#failure ?? "")];
      if (result === "changed") changedAt = performance.now();
      const mayLack = countsCalls || this.findings.violations.some(({ harm }) => harm === "lost");
      const quietMs = mayLack ? Math.max(EFFECT_WITHIN_MS, patienceMs) : usualMs;
      this.#quietMs = quietMs && Math.max(quietMs, Math.min(1.5 * lateMs, LATE_QUIET_MS_MAX));
      const isQuiet =
        from - changedAt >= quietMs &&
        (this.#watch?.idleMs(countsCalls || from - began < RESTLESS_MS) ?? Infinity) >= this.#quietMs;
      if (result !== "unreadable" && (quietMs === 0 || isQuiet)) return [];
      if (from - began > QUIET_WITHIN_MS + patienceMs)
        return [`effects were still changing ${QUIET_WITHIN_MS / 1000} s after the load`];
    }
  }

  /** `changed`: a window that had a verdict got a new one. */
  async #judge(windows: readonly JudgedWindow[]): Promise<"same" | "changed" | "unreadable"> {
    let result: "same" | "changed" = "same";
    const size = Math.min(windows.length, this.#reader.windowsAtOnce);
    for (let from = 0; from < windows.length; from += size) {
      collectGarbage();
      const batch = windows.slice(from, from + size);
      const readings = await this.#reader.readWindows(batch.map(({ number }) => number));
      const observed = { at: this.now(), stage: this.#settings.stage, clockSetMs: this.#clockSetMs() };
      let isSliding: boolean | undefined;
      for (const window of batch) {
        const reading = readings.get(window.number);
        this.#failure = reading?.failure ?? null;
        if (reading === undefined || reading.failure !== null) return "unreadable";
        // A query may return the latest effects only. Then an effect that was there once is not lost.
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
    const watch = window.isFinal ? null : this.#watch;
    const { number, verdict: before } = window;
    const events =
      watch !== null && (before === null || watch.parts.changed.has(number)) ? watch.eventsOf(number) : null;
    const isNew = await window.judgeBy(observed, events);
    if (window.verdict !== before) watch?.noteShares(number, window.verdict?.shares ?? []);
    return isNew;
  }

  /** The oldest windows, beyond what stays on disk. */
  #beyondBudget(): readonly JudgedWindow[] {
    let bytes = bytesOf(this.#windows.values());
    return [...this.#windows.values()].filter((window) => {
      const isBeyond = bytes > KEPT_BYTES;
      bytes -= window.bytes;
      return isBeyond;
    });
  }

  async #retire(windows: readonly JudgedWindow[]): Promise<void> {
    for (const window of windows) {
      if (window.verdict === null) continue;
      this.#windows.delete(window.number);
      if (!window.isClean) {
        this.#evidence.push(window);
        continue;
      }
      this.#settled = together(this.#settled, window.verdict);
      if (window.verdict.limited > 0) this.#limited.add(window.number);
      if (!this.#settings.keepsAll) await window.remove();
    }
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

function bytesOf(windows: Iterable<JudgedWindow>): number {
  return [...windows].reduce((sum, { bytes }) => sum + bytes, 0);
}

function unreadable(failure: string): string {
  return `the effects could not be read: ${failure}`;
}
