import type { Row } from "../../../model/run/store-state.ts";
import type { ChangedRow } from "../../play/state/checkpoint.ts";

type Change = Pick<ChangedRow, "before" | "after">;

/** Whether a change removes one of the idempotency keys from a row, by deleting the row or by clearing a column. */
export function losesKey({ before, after }: Change, keys: readonly string[]): boolean {
  const holds = (row: Row | undefined, key: string) => Object.values(row ?? {}).some((cell) => cell?.includes(key));
  return keys.some((key) => holds(before, key) && !holds(after, key));
}

/** Whether a change stores no new value: it deletes the row, or only sets columns to null. */
export function isOnlyCleared({ before = {}, after = {} }: Change): boolean {
  return Object.entries(after).every(([column, cell]) => cell === null || cell === before[column]);
}
