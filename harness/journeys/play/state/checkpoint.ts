/** The state of all stores of a run at one moment, and the rows in which two such states differ. */

import { differingIds, withEdits } from "../../../model/run/layered-rows.ts";
import { hasText } from "../../../model/run/row-search.ts";
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import type { TimedJob } from "../../../model/run/timed-job.ts";

/** Describes how `spread-ids.ts` has raised the auto-increment counters, to give each table its own range of ids. */
export interface IdSpread {
  /** The ids of all new rows are above this number. The ids of seeded rows are not. */
  readonly floor: number;
  /** For each table: the id that its first new row would have had if its counter had not been raised. */
  readonly usualFirsts: ReadonlyMap<string, number>;
}

export interface Checkpoint {
  readonly spread?: IdSpread;
  /** Idemproof has written a value itself, so that the service may be unable to reach this state. */
  readonly isEdited?: true;
  /** Set if timestamps were moved into the past, which may give these timed jobs work. Only a trial may then start the jobs. */
  readonly waitingJobs?: readonly TimedJob[];
  /** When the checkpoint was taken, as a `Date.now()` value. */
  readonly atMs: number;
  /** One state for each store, in the order in which the stores were opened. */
  readonly states: readonly StoreState[];
}

export interface ChangedRow {
  readonly place: string;
  readonly table: TableState;
  readonly id: string;
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

export function tablesIn({ states }: Checkpoint): ReadonlyMap<string, TableState> {
  return new Map(states.flatMap(({ tables }) => [...tables]));
}

export function changedRows(from: Checkpoint, to: Checkpoint): readonly ChangedRow[] {
  if (to.states.every(({ tables }, at) => tables === from.states[at]?.tables)) return [];
  const [old, now] = [tablesIn(from), tablesIn(to)];
  return [...new Map([...old, ...now])].flatMap(([place, table]) => {
    const [before, after] = [old.get(place)?.rows, now.get(place)?.rows];
    return differingIds(before, after).map((id) => ({
      place,
      table,
      id,
      before: before?.get(id),
      after: after?.get(id),
    }));
  });
}

/** Is this text anywhere in the stores? */
export function holds({ states }: Checkpoint, text: string): boolean {
  return states.some(({ tables }) => [...tables.values()].some(({ rows }) => hasText(rows, text)));
}

type RowName = Pick<ChangedRow, "place" | "id">;

/** Copies a checkpoint with other values in some cells of one row. */
export function withCells(checkpoint: Checkpoint, name: RowName, cells: Row): Checkpoint {
  return withRow(checkpoint, name, (row) => ({ ...row, ...cells }));
}

export function withoutRow(checkpoint: Checkpoint, name: RowName): Checkpoint {
  return withRow(checkpoint, name, () => undefined);
}

/** A restore of Redis deletes a key only if it has expired. */
export function withoutRedisKeys(checkpoint: Checkpoint, rows: readonly RowName[]): Checkpoint {
  return rows.reduce((state, row) => withCells(state, row, { expires: "2001-01-01T00:00:00.000Z" }), checkpoint);
}

function withRow(checkpoint: Checkpoint, { place, id }: RowName, edit: (row: Row) => Row | undefined): Checkpoint {
  const states = checkpoint.states.map((state) => {
    const table = state.tables.get(place);
    const row = table?.rows.get(id);
    if (table === undefined || row === undefined) return state;
    const rows = withEdits(table.rows, [[id, edit(row)]]);
    return { ...state, tables: new Map(state.tables).set(place, { ...table, rows }) };
  });
  return { ...checkpoint, states };
}
