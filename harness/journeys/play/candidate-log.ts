/** Records what becomes of the candidates of one route that get no trial. A trial records itself. */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { CellGap, SituationId } from "../../model/run/scorecard.ts";

/** A candidate that has no plan yet. Its id must not contain ids of rows, times, or counts of plays. */
export type CandidateName = Pick<CellGap, "situation" | "partner"> & { readonly id: string };

interface Bound<Item> {
  readonly most: number;
  /** The items in the plural, such as `fields of a payload`. */
  readonly what: string;
  idOf(item: Item): string;
}

export interface Cut<Item> extends Bound<Item> {
  readonly kept: readonly Item[];
  readonly rest: readonly Item[];
}

/** The first half of `cut`, for a list that routes share, or of which one success is enough. `leaveRest` is the second. */
export function cutOf<Item>(items: readonly Item[], bound: Bound<Item>): Cut<Item> {
  return { ...bound, kept: items.slice(0, bound.most), rest: items.slice(bound.most) };
}

export class CandidateLog {
  readonly #gaps: CellGap[];
  readonly #redacted: (text: string) => string;
  /** The entries so far. Other code appends to `gaps` too, and an interrupted phase takes its entries back. */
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

  /** Takes the tick from the cell. The reason says what the user can do, and omits the route. */
  leaveOpen(name: CandidateName, reason: string, { blocksPass = false } = {}): void {
    this.#add(name, blocksPass ? "undecided" : "limit", reason);
  }

  settle(name: CandidateName, { id, state, because }: CandidateRule): void {
    this.#add(name, state, because, id);
  }

  /** The one way to cut a list of candidates: returns the first ones, and leaves the rest open. */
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
    // A phase that was interrupted derives its candidates again.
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
