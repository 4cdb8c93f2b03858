/** The file of one window, with the verdict on its latest reading of the ground truth. */

import { appendFile, rm, stat, truncate } from "node:fs/promises";
import { dirname, join } from "node:path";
import { hashOf } from "../../core/random.ts";
import type { Event, GroundTruthReading, StageName } from "../../model/run/event.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Micros } from "../../model/target/operation.ts";
import { effectsByReference } from "../../recording/ground-truth.ts";
import { historyOfWindow } from "../traffic/windows.ts";
import type { Findings } from "./findings.ts";
import { verdictOfWindow } from "./window-verdict.ts";

export interface Observed {
  readonly reading: GroundTruthReading;
  readonly at: Micros;
  readonly stage: StageName;
  readonly clockSetMs: number;
}

export class JudgedWindow {
  readonly number: number;
  readonly closedAt: Micros;
  /** Of its requests, without the reading. */
  readonly bytes: number;
  verdict: Findings | null = null;
  /** How many effects and totals its latest reading had. */
  rows = 0;
  readonly #path: string;
  #digest = "";
  /** The first reading with duplicates, cut down to them. Its time shows that they came within the retention. */
  #duplicates: readonly Event[] = [];

  private constructor(number: number, path: string, bytes: number, closedAt: Micros) {
    this.number = number;
    this.#path = path;
    this.bytes = bytes;
    this.closedAt = closedAt;
  }

  static async open(directory: string, number: number, closedAt: Micros): Promise<JudgedWindow> {
    const path = join(directory, historyOfWindow(number));
    return new JudgedWindow(number, path, (await stat(path)).size, closedAt);
  }

  get isClean(): boolean {
    return this.verdict !== null && this.verdict.violations.length + this.verdict.gaps.length === 0;
  }

  /** Ends the history with this reading, and judges it. False: the reading shows nothing new. */
  async judgeBy({ reading, at, stage, clockSetMs }: Observed): Promise<boolean> {
    const digest = digestOf(reading);
    if (digest === this.#digest) return false;
    const end: readonly Event[] = [
      ...this.#duplicates,
      { type: "scenario", at, id: LOAD_SCENARIO, state: "finished" },
      { type: "observed", at, scenario: null, stage, books: reading },
      { type: "ended", at, ending: "done", message: null, clockSetMs },
    ];
    await truncate(this.#path, this.bytes);
    await appendFile(this.#path, end.map((event) => `${JSON.stringify(event)}\n`).join(""));
    this.verdict = await verdictOfWindow(this.#path, historyOfWindow(this.number));
    if (this.verdict.duplicated > 0 && this.#duplicates.length === 0) {
      const effects = [...effectsByReference(reading.effects ?? []).values()].filter(({ length }) => length > 1).flat();
      const books = { effects, records: null, quiet: false, failure: null };
      this.#duplicates = [{ type: "observed", at, scenario: LOAD_SCENARIO, books }];
    }
    this.#digest = digest;
    this.rows = rowsIn(reading);
    return true;
  }

  remove(): Promise<void> {
    return rm(dirname(this.#path), { recursive: true, force: true });
  }
}

export function rowsIn({ effects, totals }: GroundTruthReading): number {
  return (effects?.length ?? 0) + (totals?.length ?? 0);
}

/** Equal for the same rows in any order. Other columns of an effect may go on changing, such as its status. */
function digestOf({ effects, totals = [], account }: GroundTruthReading): string {
  const texts = [
    ...(effects ?? []).map(({ operation }) => operation),
    ...totals.map((total) => JSON.stringify(total)),
    ...(account?.charges ?? []).map(({ id }) => id),
  ];
  return `${texts.length} ${texts.reduce((sum, text) => sum + hashOf(text), 0)}`;
}
