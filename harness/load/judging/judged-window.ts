/** One window (a part of a load's history): its file, and its verdict for the most recently read effects. */

import { appendFileSync, statSync, truncateSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { hashOf } from "../../core/random.ts";
import { effectsByReference } from "../../history/ground-truth.ts";
import type { Event, GroundTruthReading, StageName } from "../../model/run/event.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Micros } from "../../model/target/operation.ts";
import { historyOfWindow } from "../traffic/windows.ts";
import { verdictOfWindow, type WindowVerdict } from "./window-verdict.ts";

export interface Observed {
  readonly reading: GroundTruthReading;
  readonly at: Micros;
  readonly stage: StageName;
  readonly clockSetMs: number;
}

export class JudgedWindow {
  readonly number: number;
  readonly path: string;
  readonly closedAt: Micros;
  /** The size of the file's requests, without the reading. */
  readonly bytes: number;
  verdict: WindowVerdict | null = null;
  /** The window's changes and calls are in its file, and the watcher has dropped them from memory. */
  isFinal = false;
  /** The number of `effects` and `totals` rows in the latest read for this window. */
  rows = 0;
  #digest = "";
  /** The size of the events about tables and calls, which follow the requests in the file. */
  #watchedBytes = 0;
  /**
   * The duplicates from the first reading that had any. That reading's time shows that they occurred within the key
   * retention.
   */
  #duplicates: readonly Event[] = [];

  constructor(directory: string, number: number, closedAt: Micros) {
    this.number = number;
    this.path = join(directory, historyOfWindow(number));
    this.bytes = statSync(this.path).size;
    this.closedAt = closedAt;
  }

  get isClean(): boolean {
    return this.verdict !== null && this.verdict.violations.length + this.verdict.gaps.length === 0;
  }

  /**
   * Appends these readings to the history, and judges it. `watched` has the events about tables and calls. A null
   * argument keeps the previous reading. Returns false if `observed` shows nothing new.
   */
  async judgeBy(observed: Observed | null, watched: readonly Event[] | null): Promise<boolean> {
    const digest = observed === null ? this.#digest : digestOf(observed.reading);
    const isNew = digest !== this.#digest;
    if (!isNew && watched === null) return false;
    const end = observed === null ? await this.#storedEnd() : linesOf(this.#endBy(observed));
    const middle = linesOf(watched ?? []);
    if (watched !== null) this.#watchedBytes = Buffer.byteLength(middle);
    // Writes synchronously. The thread may be terminated at any `await`, and the file must not lose its reading.
    truncateSync(this.path, this.bytes + (watched === null ? this.#watchedBytes : 0));
    appendFileSync(this.path, middle + end);
    this.verdict = await verdictOfWindow(this.path, historyOfWindow(this.number));
    if (observed === null) return false;
    const { reading, at } = observed;
    if (this.verdict.duplicated > 0 && this.#duplicates.length === 0) {
      const effects = [...effectsByReference(reading.effects ?? []).values()].filter(({ length }) => length > 1).flat();
      const books = { effects, records: null, quiet: false, failure: null };
      if (effects.length > 0) this.#duplicates = [{ type: "observed", at, scenario: LOAD_SCENARIO, books }];
    }
    this.#digest = digest;
    this.rows = rowsIn(reading);
    return isNew;
  }

  #endBy({ reading, at, stage, clockSetMs }: Observed): readonly Event[] {
    return [
      ...this.#duplicates,
      { type: "scenario", at, id: LOAD_SCENARIO, state: "finished" },
      { type: "observed", at, scenario: null, stage, books: reading },
      { type: "ended", at, ending: "done", message: null, clockSetMs },
    ];
  }

  async #storedEnd(): Promise<string> {
    return (await readFile(this.path)).toString("utf8", this.bytes + this.#watchedBytes);
  }

  remove(): Promise<void> {
    return rm(dirname(this.path), { recursive: true, force: true });
  }
}

function linesOf(events: readonly Event[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join("");
}

export function rowsIn({ effects, totals }: GroundTruthReading): number {
  return (effects?.length ?? 0) + (totals?.length ?? 0);
}

/**
 * A digest that is equal for the same rows in any order. It ignores an effect's other columns, such as a status that
 * keeps changing.
 */
function digestOf({ effects, totals = [], account }: GroundTruthReading): string {
  const texts = [
    ...(effects ?? []).map(({ operation }) => operation),
    ...totals.map((total) => JSON.stringify(total)),
    ...(account?.charges ?? []).map(({ id }) => id),
  ];
  return `${texts.length} ${texts.reduce((sum, text) => sum + hashOf(text), 0)}`;
}
