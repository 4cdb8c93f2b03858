/**
 * A candidate is a trial that a route's scorecard needs. This log records each candidate that is not played, with the
 * reason. A played candidate needs no entry, because its trial is in the history.
 */

import type { CandidateRule } from "../../model/run/candidates.ts";
import type { CellGap, SituationId } from "../../model/run/scorecard.ts";

/**
 * Names a needed trial that has no plan yet. `id` must be the same in each run, so it must not contain row ids, times,
 * or counts of plays.
 */
export type CandidateName = Pick<CellGap, "situation" | "partner" | "isOfSnapshot"> & { readonly id: string };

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
 * Splits a list into the first `bound.most` items and the rest. Unlike `CandidateLog.cut`, it does not record the rest
 * as untested. Call `leaveRest` later if the rest turns out to need trials.
 */
export function cutOf<Item>(items: readonly Item[], bound: Bound<Item>): Cut<Item> {
  return { ...bound, kept: items.slice(0, bound.most), rest: items.slice(bound.most) };
}

export class CandidateLog {
  readonly #gaps: CellGap[];
  readonly #redacted: (text: string) => string;
  /**
   * The keys of the entries in `#gaps`, for fast lookup. Other code changes that array too, so `#has` updates this set.
   */
  readonly #keys = new Set<string>();
  #indexed: { readonly length: number; readonly last?: CellGap | undefined } = { length: 0 };

  constructor(gaps: CellGap[], redacted: (text: string) => string) {
    this.#gaps = gaps;
    this.#redacted = redacted;
  }

  /**
   * Records that a trial is planned. The trial counts as untested until it runs, or until another entry explains why it
   * did not run.
   */
  list(name: CandidateName, reason = "it was planned, but not played"): void {
    this.#add(name, "listed", reason);
  }

  /**
   * Records a needed trial as untested, so that the scorecard does not show its cell as passed. `reason` tells the user
   * what to do, and must not name the route.
   */
  leaveOpen(name: CandidateName, reason: string, { blocksPass = false } = {}): void {
    this.#add(name, blocksPass ? "undecided" : "limit", reason);
  }

  /** Removes a candidate that was left open, because a later trial has covered it. */
  withdraw({ situation, id }: CandidateName): void {
    const at = this.#gaps.findIndex((gap) => gap.situation === situation && gap.candidate === this.#redacted(id));
    if (at >= 0) this.#gaps.splice(at, 1);
  }

  settle(name: CandidateName, { id, state, because }: CandidateRule): void {
    this.#add(name, state, because, id);
  }

  /**
   * Returns the first `bound.most` items, and records the rest as untested. Always use this to shorten a list of
   * trials, so that the scorecard shows what was left out.
   */
  cut<Item>(items: readonly Item[], bound: Bound<Item> & Pick<CellGap, "situation">): readonly Item[] {
    const cut = cutOf(items, bound);
    this.leaveRest(cut, bound.situation);
    return cut.kept;
  }

  /**
   * Like `cut`, for a search that ends at its first hit. The rest is recorded as untested only if the caller's loop
   * reaches the limit.
   */
  *search<Item>(items: readonly Item[], bound: Bound<Item> & Pick<CellGap, "situation">): Iterable<Item> {
    const cut = cutOf(items, bound);
    yield* cut.kept;
    this.leaveRest(cut, bound.situation);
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

  #add(name: CandidateName, kind: CellGap["kind"], reason: string, rule?: string): void {
    const { situation, id, partner, isOfSnapshot } = name;
    const candidate = this.#redacted(id);
    // Skip an entry that exists already. After an interruption, the same trials are planned and recorded again.
    if (this.#has(keyOf({ situation, kind, candidate }))) return;
    this.#gaps.push({
      situation,
      kind,
      candidate,
      reason: this.#redacted(reason),
      ...(rule && { rule }),
      ...(partner && { partner }),
      ...(isOfSnapshot && { isOfSnapshot }),
    });
  }
}

function keyOf({ situation, kind, candidate }: Omit<CellGap, "reason">): string {
  return `${situation} ${kind} ${candidate}`;
}
