/**
 * Learns what the service routinely writes during startup and the readiness check,
 * so that trials with a kill can ignore it. Any other write at startup is crash recovery, and is compared.
 */
import { CELL_CHARACTERS_MAX } from "../../../model/run/large-cells.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import { withoutIds } from "../../../model/target/operation.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";
import { type ChangedRow, type Checkpoint, changedRows } from "../state/checkpoint.ts";

interface Write {
  readonly place: string;
  readonly id: string;
  /** A fingerprint that is equal for rows that differ only in ids, numbers, and times. */
  readonly likeness: string;
}

export class StartWrites {
  readonly #usual: Write[] = [];
  /** The startup writes since the last restore. */
  #ofPlay: Write[] = [];

  /** Records the writes of a restart during a trial, from the checkpoints before and after it. */
  note(from: Checkpoint, to: Checkpoint): void {
    this.#ofPlay.push(...writesBetween(from, to));
  }

  forgetPlay(): void {
    this.#ofPlay = [];
  }

  /** Learns the routine writes from a restart without a request. Returns false if there were none. */
  learn(from: Checkpoint, to: Checkpoint): boolean {
    const writes = writesBetween(from, to);
    this.#usual.push(...writes);
    return writes.length > 0;
  }

  /** Whether a restart in this trial wrote to a table that routine startups are not known to write. */
  hasUnknownWriteAt(place: string): boolean {
    return this.#ofPlay.some((one) => one.place === place) && this.#usual.every((one) => one.place !== place);
  }

  /**
   * Whether the row is a routine startup write.
   * If requests write the table too (`isShared`), the key or the content must match.
   */
  has({ place, id }: ChangedRow, isShared: boolean): boolean {
    const own = this.#ofPlay.find((one) => one.place === place && one.id === id);
    const isSame = (one: Write): boolean => one.likeness === own?.likeness || (one.id === id && !isNumeric(id));
    return own !== undefined && this.#usual.some((one) => one.place === place && (!isShared || isSame(one)));
  }
}

/** The inserted and updated rows. Outgoing calls and deletes never count as routine startup writes. */
function writesBetween(from: Checkpoint, to: Checkpoint): readonly Write[] {
  return changedRows(from, to).flatMap(({ place, id, table, after }) =>
    table.dependency === undefined && after !== undefined
      ? { place, id, likeness: withoutIds(JSON.stringify(after).slice(0, CELL_CHARACTERS_MAX).replace(RANDOM_ID, "0")) }
      : [],
  );
}
