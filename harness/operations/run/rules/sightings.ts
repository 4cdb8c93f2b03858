/** Tracks the rows that one rule's query returns over time: when each row appeared, and whether it was reported. */
import { grouped } from "../../../core/grouped.ts";
import type { Micros } from "../../../model/target/operation.ts";
import { isIdColumn } from "../../../model/text/ids.ts";
import type { Row } from "../../../service/stores/reading.ts";

export interface Sighting {
  row: Row;
  readonly absentAt: Micros;
  readonly seenAt: Micros;
  lastAt: Micros;
  isReported: boolean;
}

export class Sightings {
  #present: readonly Sighting[] = [];
  #readFrom: Micros = 0;
  /** The longest-lived row that disappeared before it was reported. */
  gone: Sighting | undefined;

  get reported(): readonly Sighting[] {
    return this.#present.filter(({ isReported }) => isReported);
  }

  get unreported(): readonly Sighting[] {
    return this.#present.filter(({ isReported }) => !isReported);
  }

  /**
   * Records a new reading. A row with the same ids as an earlier one is the same row with new values, such as a lower
   * balance.
   */
  note(rows: readonly Row[], from: Micros, at: Micros): void {
    const equal = matched(this.#present, rows, textOfRow);
    const changed = matched(equal.lost, equal.added, idsOf);
    const kept = [...equal.pairs, ...changed.pairs].map(([one, row]) => Object.assign(one, { row, lastAt: at }));
    const absentAt = this.#readFrom;
    const added = changed.added.map((row) => ({ row, absentAt, seenAt: at, lastAt: at, isReported: false }));
    for (const one of changed.lost) {
      if (!one.isReported && (this.gone === undefined || spanOf(one) > spanOf(this.gone))) this.gone = one;
    }
    this.#present = [...kept, ...added];
    this.#readFrom = from;
  }
}

export function spanOf({ seenAt, lastAt }: Sighting): Micros {
  return lastAt - seenAt;
}

export function textOfRow(row: Row): string {
  return JSON.stringify(row);
}

function idsOf(row: Row): string {
  return JSON.stringify(Object.entries(row).filter(([name]) => isIdColumn(name)));
}

/** Pairs known rows with new rows one to one, because a query may return equal rows. */
function matched(known: readonly Sighting[], rows: readonly Row[], nameOf: (row: Row) => string) {
  const open = grouped(known.toReversed(), ({ row }) => nameOf(row));
  const pairs: (readonly [Sighting, Row])[] = [];
  const added: Row[] = [];
  for (const row of rows) {
    const one = open.get(nameOf(row))?.pop();
    if (one === undefined) added.push(row);
    else pairs.push([one, row]);
  }
  return { pairs, added, lost: [...open.values()].flatMap((same) => same.toReversed()) };
}
