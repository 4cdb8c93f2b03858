/**
 * Reads the row of a job before and after the poll that claims it.
 * That shows which jobs a fault has left claimed, and how to put them back into their queue, whatever its columns mean.
 */

import type { Row } from "../../../model/run/store-state.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { epochMsOf, TIME, WHOLE_TIME } from "../../../model/text/dates.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { type ChangedRow, type Checkpoint, changedRows, tablesIn } from "../state/checkpoint.ts";
import { shifted } from "../state/stored-times.ts";
import { carriesJobs } from "./job-tables.ts";
import { ANY_TABLE } from "./polls.ts";

export interface JobClaim extends Pick<ChangedRow, "place" | "id"> {
  /** The whole row after the claim. */
  readonly claimed: Row;
  /** The cells that the claim has overwritten. Undefined if the job arrived just before its poll. */
  readonly waiting: Row | undefined;
  /** Whether the claim has stored a time, by which a sweep can find it. */
  readonly isLease: boolean;
}

export class JobClaims {
  readonly #points: readonly ObservedStep[];
  readonly #claims: JobClaim[] = [];

  /** `points` are the steps of a baseline. */
  constructor(points: readonly ObservedStep[]) {
    this.#points = points;
  }

  /** Notes the claims of a poll of `tables`, which ran between the two checkpoints. */
  note(from: Checkpoint, to: Checkpoint, tables: readonly string[]): void {
    for (const { place, id, before, after } of changedRows(from, to)) {
      const table = baseNameOf(place);
      // A stored function hides its tables, and a new row beside it may be from anywhere.
      const isOfPoll = tables.includes(table) || (tables.includes(ANY_TABLE) && before !== undefined);
      const isKnown = this.#claims.some((one) => one.place === place && one.id === id);
      if (after === undefined || isKnown || !isOfPoll || !carriesJobs(table, this.#points)) continue;
      const columns = Object.keys(after).filter((column) => after[column] !== before?.[column]);
      const waiting = before && Object.fromEntries(columns.map((column) => [column, before[column] ?? null]));
      const isLease = columns.some((column) => WHOLE_TIME.test(after[column] ?? ""));
      this.#claims.push({ place, id, claimed: after, waiting, isLease });
    }
  }

  get isEmpty(): boolean {
    return this.#claims.length === 0;
  }

  /** The jobs that the service has not touched since their claims. */
  untouchedIn(now: Checkpoint): readonly JobClaim[] {
    return this.#claims.filter(({ place, id, claimed }) => {
      const row = tablesIn(now).get(place)?.rows.get(id);
      return (
        row &&
        Object.entries(claimed).every(([column, was]) => row[column] === was || isAged(was ?? "", row[column] ?? ""))
      );
    });
  }
}

function isAged(was: string, now: string): boolean {
  const timeless = (text: string): string => text.replace(TIME, (time) => shifted(time, -epochMsOf(time) / 1000));
  // Ageing keeps the fraction of a second, which tells it from a new claim.
  return timeless(was) === timeless(now);
}
