/** Records what becomes of the candidates of one route that get no trial. A trial records itself. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { CellGap, SituationId } from "../../model/run/scorecard.ts";

/** A candidate that has no plan yet. Its id must not contain ids of rows, times, or counts of plays. */
export type CandidateName = Pick<CellGap, "situation" | "partner"> & { readonly id: string };

interface Bound<Item> {
  readonly situation: SituationId;
  readonly most: number;
  /** The items in the plural, such as `fields of a payload`. */
  readonly what: string;
  idOf(item: Item): string;
}

export class CandidateLog {
  readonly #gaps: CellGap[];
  readonly #redacted: (text: string) => string;

  constructor(gaps: CellGap[], redacted: (text: string) => string) {
    this.#gaps = gaps;
    this.#redacted = redacted;
  }

  /** Announces a candidate. It stays open until it gets a trial or another entry. */
  list(name: CandidateName, reason = "it was planned, but not played"): void {
    this.#add(name, "listed", reason);
  }

  /** Takes the tick from the cell. The reason says what the user can do, and omits the route. */
  leaveOpen(name: CandidateName, reason: string, { blocksPass = false } = {}): void {
    this.#add(name, blocksPass ? "undecided" : "limit", reason);
  }

  settle(name: CandidateName, { id, state, because }: CandidateRule): void {
    this.#add(name, state, because, id);
  }

  /** The one way to cut a list of candidates: returns the first ones, and leaves the rest open. */
  cut<Item>(items: readonly Item[], { situation, most, what, idOf }: Bound<Item>): readonly Item[] {
    for (const item of items.slice(most))
      this.leaveOpen({ situation, id: idOf(item) }, `this run tries at most ${most} ${what}`);
    return items.slice(0, most);
  }

  #add({ situation, id, partner }: CandidateName, kind: CellGap["kind"], reason: string, rule?: string): void {
    const candidate = this.#redacted(id);
    // A phase that was interrupted derives its candidates again.
    if (this.#gaps.some((one) => one.candidate === candidate && one.situation === situation && one.kind === kind))
      return;
    this.#gaps.push({
      situation,
      kind,
      candidate,
      reason: this.#redacted(reason),
      ...(rule && { rule }),
      ...(partner && { partner }),
    });
  }
}
