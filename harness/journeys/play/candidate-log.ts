/** Records why candidates of one route get no trial. Candidates with a trial are recorded by that trial. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { CellGap, SituationId } from "../../model/run/scorecard.ts";

/** A candidate that has no plan yet. Its id must not contain ids of rows, times, or counts of plays. */
export type CandidateName = Pick<CellGap, "situation" | "partner"> & { readonly id: string };

interface Bound<Item> {
  readonly most: number;
  /** A plural name for the listed items, used in messages, such as `fields of a payload`. */
  readonly what: string;
  idOf(item: Item): string;
}

export interface Cut<Item> extends Bound<Item> {
  readonly kept: readonly Item[];
  readonly rest: readonly Item[];
}

/**
 * Splits a list at its limit without recording anything. Call `leaveRest` later if the dropped items turn out to
 * matter.
 */
export function cutOf<Item>(items: readonly Item[], bound: Bound<Item>): Cut<Item> {
  return { ...bound, kept: items.slice(0, bound.most), rest: items.slice(bound.most) };
}

export class CandidateLog {
  readonly #gaps: CellGap[];
  readonly #redacted: (text: string) => string;
  /** An index of the entries in `gaps`. It can get stale, because other code adds and removes entries too. */
  readonly #keys = new Set<string>();
  #indexed: { readonly length: number; readonly last?: CellGap | undefined } = { length: 0 };

  constructor(gaps: CellGap[], redacted: (text: string) => string) {
    this.#gaps = gaps;
    this.#redacted = redacted;
  }

  /** Announces a candidate. It stays open until it gets a trial or another entry. */
  list(name: CandidateName, reason = "it was planned, but not played"): void {
    this.#add(name, "listed", reason);
  }

  /**
   * Records a candidate as untested, so that its cell gets no tick. `reason` tells the user what to do, without the
   * route.
   */
  leaveOpen(name: CandidateName, reason: string, { blocksPass = false } = {}): void {
    this.#add(name, blocksPass ? "undecided" : "limit", reason);
  }

  settle(name: CandidateName, { id, state, because }: CandidateRule): void {
    this.#add(name, state, because, id);
  }

  /** Returns the first candidates of a list, and records the rest as untested. Always shorten such lists with this. */
  cut<Item>(items: readonly Item[], bound: Bound<Item> & Pick<CellGap, "situation">): readonly Item[] {
    const cut = cutOf(items, bound);
    this.leaveRest(cut, bound.situation);
    return cut.kept;
  }

  leaveRest<Item>({ rest, most, what, idOf }: Cut<Item>, situation: SituationId): void {
    for (const item of rest) this.leaveOpen({ situation, id: idOf(item) }, `this run tries at most ${most} ${what}`);
  }

  #has(key: string): boolean {
    const { length, last } = this.#indexed;
    const isIntact = this.#gaps[length - 1] === last;
    if (!isIntact) this.#keys.clear();
    for (const gap of this.#gaps.slice(isIntact ? length : 0)) this.#keys.add(keyOf(gap));
    this.#indexed = { length: this.#gaps.length, last: this.#gaps.at(-1) };
    return this.#keys.has(key);
  }

  #add({ situation, id, partner }: CandidateName, kind: CellGap["kind"], reason: string, rule?: string): void {
    const candidate = this.#redacted(id);
    // Skip a duplicate entry, because an interrupted phase derives its candidates again.
    if (this.#has(keyOf({ situation, kind, candidate }))) return;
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

function keyOf({ situation, kind, candidate }: Omit<CellGap, "reason">): string {
  return `${situation} ${kind} ${candidate}`;
}
