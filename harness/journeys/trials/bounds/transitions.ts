/** Finds the changes of state that a request makes, such as `open` to `paid`. */
import type { StateChange } from "../../../model/run/state-changes.ts";
import { senseOfColumn } from "../../../model/run/usual-names.ts";
import type { JourneyRoute } from "../journey-route.ts";

/** A word or a flag. The history has other texts as hashes in brackets. */
const WORD = /^([a-z][\w .-]*|[01])$/i;
/** Such a time moves with each operation, so it finishes nothing. */
const MOVING_TIME = /last|latest|first|updated|modified|seen/i;

export interface Transition {
  readonly place: string;
  readonly row: string | undefined;
  readonly column: string;
  readonly from: string | null;
  readonly to: string | null;
}

/** Lists the columns of existing rows that get another word, or that get or lose a time such as `paid_at`. */
export function transitionsIn({ run }: JourneyRoute, changes: readonly StateChange[]): readonly Transition[] {
  const { records, plays } = run;

  return plays.differences(changes, []).flatMap((one) => {
    const { place, row, kind, expires } = one.change;
    if (one.side !== "other" || kind !== "update" || expires || records.includes(place)) return [];
    const { column, actual: to, expected: from } = one;
    const isMark = [from, to].includes(null) && [from, to].includes("<today>") && !MOVING_TIME.test(column);
    const isWord = [from, to].every((value) => value === null || WORD.test(value));
    return isMark || (isWord && !["bookkeeping", "quantity"].includes(senseOfColumn(column)))
      ? { place, row, column, from, to }
      : [];
  });
}

export function isSameCell(one: Transition, other: Transition): boolean {
  return one.place === other.place && one.row === other.row && one.column === other.column;
}

export function stateInWords({ place, column }: Transition, value: string | null): string {
  return `${place}.${column} is ${value === null ? "empty" : value === "<today>" ? "set" : `\`${value}\``}`;
}
