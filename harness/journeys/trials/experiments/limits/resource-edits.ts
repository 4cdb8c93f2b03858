/** Edits how much is left of a resource, such as a stock or a balance. */

import { rounded } from "../../../../core/rounded.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { numberIn } from "./moves.ts";
import type { Level, Resource } from "./resources.ts";
import { cellEdit } from "./stored-edits.ts";

export type Edit = (now: Checkpoint) => Checkpoint;

/** Refill a stock or a balance so that it lasts for 100 requests, or for only 1 if the database rejects that. */
export const PLENTY = [100, 1] as const;

/**
 * In a table with at most this many rows, an edit of a stock may change every row, and not only the recorded one.
 * The reason is that a later request may use another row, for example to buy another product.
 */
const SMALL_TABLE_ROWS = 200;

export function withHeadroom(resource: Resource, level: Level, headroom: number): Edit {
  return withValues(resource, level, resource.kind === "stock", () => level.value - level.headroom + headroom);
}

export function withMoreHeadroom(resource: Resource, level: Level, requests: number): Edit {
  const added = Math.ceil(requests) * resource.need - Math.min(level.headroom, 0);
  return withValues(resource, level, resource.kind !== "ledger" && requests > 1, (value) => value + added);
}

function withValues({ place, column }: Resource, level: Level, isForAll: boolean, change: (value: number) => number) {
  return (checkpoint: Checkpoint): Checkpoint => {
    const rows = tablesIn(checkpoint).get(place)?.rows;
    const ids = isForAll && rows && rows.size <= SMALL_TABLE_ROWS ? [...rows.keys()] : [level.id];
    return ids.reduce((edited, id) => {
      const old = numberIn(rows?.get(id), column);
      return Number.isNaN(old) ? edited : cellEdit({ place, id }, column, rounded(change(old), old)).apply(edited);
    }, checkpoint);
  };
}
