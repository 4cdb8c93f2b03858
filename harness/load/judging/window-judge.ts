/**
 * Judges the windows of a load while it runs. An effect can come late, so a verdict is not final at once: a window is
 * judged again if its ground truth has changed. It gets a last look before its file is removed, or at the end.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { watchWallClock } from "../../environment/wall-clock.ts";
import { atMostOneEffect } from "../../judge/invariants/at-most-one-effect.ts";
import type { StageName } from "../../model/run/event.ts";
import type { Micros } from "../../model/target/operation.ts";
import { EFFECT_WITHIN_MS } from "../../probes/ground-truth.ts";
import { EffectReader, type EffectSources } from "./effect-reader.ts";
import { type Findings, gapOf, lateDuplicates, NO_FINDINGS, together, withoutLosses } from "./findings.ts";
import { collectGarbage } from "./garbage.ts";
import { JudgedWindow, rowsIn } from "./judged-window.ts";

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

export interface JudgeSettings {
  readonly sources: EffectSources;
  /** The folder of the reports. */
  readonly directory: string;
  readonly stage: StageName;
  readonly keepsAll: boolean;
  /** The marker of a plain operation before the load. */
  readonly firstMarker: string;
  /** When the clock of the histories began, in milliseconds since 1970. */
  readonly origin: number;
}

export class WindowJudge {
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

  constructor(settings: JudgeSettings) {
    this.#settings = settings;
    this.#reader = new EffectReader(settings.sources);
  }

  open(): Promise<void> {
    return this.#reader.learn(this.#settings.firstMarker);
  }

  async add(number: number): Promise<void> {
    this.#windows.set(number, await JudgedWindow.open(this.#settings.directory, number, this.#now()));
  }

  get findings(): Findings {
    const verdicts = [...this.#evidence, ...this.#windows.values()].flatMap(({ verdict }) => verdict ?? []);
    return verdicts.reduce(together, this.#settled);
  }

  /** Why the load must end, or null. */
  get reasonToStop(): string | null {
    if (this.#settings.keepsAll) return null;
    if (bytesOf(this.#evidence) > EVIDENCE_BYTES_MAX)
      return `the histories that did not pass fill ${EVIDENCE_BYTES_MAX / MIB} MiB`;
    const unjudged = [...this.#windows.values()].filter(({ verdict }) => verdict === null);
    if (bytesOf(unjudged) <= UNJUDGED_BYTES_MAX) return null;
    return `${UNJUDGED_BYTES_MAX / MIB} MiB of requests wait for the judge${this.#failure === null ? "" : ` (${this.#failure})`}`;
  }

  /** Judges the new windows, and retires the old ones. */
  async catchUp(): Promise<void> {
    const old = this.#beyondBudget().filter(({ closedAt }) => this.#now() - closedAt > KEPT_MICROS);
    const due = [...this.#windows.values()].filter((one) => one.verdict === null || old.includes(one));
    if ((await this.#judge(due)) !== "unreadable") await this.#retire(old);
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
        : lateDuplicates(late, atMostOneEffect.statement, this.#now() / 1000);
    const findings = [ofLate, ...gaps.map(gapOf)].reduce(together, this.findings);
    await this.#retire(this.#beyondBudget());
    if (!findings.violations.some(({ harm }) => harm === "lost")) return findings;
    const markers = [this.#settings.firstMarker, ...(lastMarker === null ? [] : [lastMarker])];
    const shown = await Promise.all(markers.map((marker) => this.#reader.shows(marker)));
    return shown.includes(false) ? withoutLosses(findings) : findings;
  }

  /** Resolves to the reasons why the verdicts are not final. A missing effect is waited for also in a hurry. */
  async #judgeUntilQuiet(usualMs: number): Promise<readonly string[]> {
    const began = performance.now();
    for (let changedAt = began, failures = 0; ; await sleep(BETWEEN_READINGS_MS)) {
      const from = performance.now();
      const result = await this.#judge([...this.#windows.values()]);
      failures = result === "unreadable" ? failures + 1 : 0;
      if (failures === FAILURES_MAX) return [unreadable(this.#failure ?? "")];
      if (result === "changed") changedAt = performance.now();
      const quietMs = this.findings.violations.some(({ harm }) => harm === "lost") ? EFFECT_WITHIN_MS : usualMs;
      if (result !== "unreadable" && (quietMs === 0 || from - changedAt >= quietMs)) return [];
      if (from - began > QUIET_WITHIN_MS)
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
      const observed = { at: this.#now(), stage: this.#settings.stage, clockSetMs: this.#clockSetMs() };
      let isSliding: boolean | undefined;
      for (const window of batch) {
        const reading = readings.get(window.number);
        this.#failure = reading?.failure ?? null;
        if (reading === undefined || reading.failure !== null) return "unreadable";
        // A query may return the latest effects only. Then an effect that was there once is not lost.
        if (rowsIn(reading) < window.rows) {
          isSliding ??= (await this.#reader.shows(this.#settings.firstMarker)) === false;
          if (isSliding) continue;
        }
        const hadVerdict = window.verdict !== null;
        if ((await window.judgeBy({ ...observed, reading })) && hadVerdict) result = "changed";
      }
    }
    return result;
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

  #now(): Micros {
    return Math.round((performance.timeOrigin + performance.now() - this.#settings.origin) * 1000);
  }
}

function bytesOf(windows: Iterable<JudgedWindow>): number {
  return [...windows].reduce((sum, { bytes }) => sum + bytes, 0);
}

function unreadable(failure: string): string {
  return `the ground truth could not be read: ${failure}`;
}
