/**
 * After a kill, the service starts and gets our readiness check, and both may write. A start without a request shows
 * these writes. Whatever else a start writes is its recovery, and counts.
 */
import { CELL_CHARACTERS_MAX } from "../../../model/run/large-cells.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import { withoutIds } from "../../../model/target/operation.ts";
import { type ChangedRow, type Checkpoint, changedRows } from "../state/checkpoint.ts";
import { RANDOM_ID } from "../state/row-cells.ts";

interface Write {
  readonly place: string;
  readonly id: string;
  /** Equal for rows that differ only in ids, numbers, and times. */
  readonly likeness: string;
}

export class StartWrites {
  readonly #usual: Write[] = [];
  /** Since the last restore. */
  #ofPlay: Write[] = [];

  /** Takes the states around a start in a trial. */
  note(from: Checkpoint, to: Checkpoint): void {
    this.#ofPlay.push(...writesBetween(from, to));
  }

  forgetPlay(): void {
    this.#ofPlay = [];
  }

  /** Takes the states around a start without a request. False: it has written nothing. */
  learn(from: Checkpoint, to: Checkpoint): boolean {
    const writes = writesBetween(from, to);
    this.#usual.push(...writes);
    return writes.length > 0;
  }

  /** A start of this play has written there, and no start without a request is known to do so. */
  hasUnknownWriteAt(place: string): boolean {
    return this.#ofPlay.some((one) => one.place === place) && this.#usual.every((one) => one.place !== place);
  }

  /** `isShared`: requests write that place too, so only the same key or an equal row is that of the start. */
  has({ place, id }: ChangedRow, isShared: boolean): boolean {
    const own = this.#ofPlay.find((one) => one.place === place && one.id === id);
    const isSame = (one: Write): boolean => one.likeness === own?.likeness || (one.id === id && !isNumeric(id));
    return own !== undefined && this.#usual.some((one) => one.place === place && (!isShared || isSame(one)));
  }
}

/** A call, or a row that a start deletes, is never excused. */
function writesBetween(from: Checkpoint, to: Checkpoint): readonly Write[] {
  return changedRows(from, to).flatMap(({ place, id, table, after }) =>
    table.dependency === undefined && after !== undefined
      ? { place, id, likeness: withoutIds(JSON.stringify(after).slice(0, CELL_CHARACTERS_MAX).replace(RANDOM_ID, "0")) }
      : [],
  );
}
