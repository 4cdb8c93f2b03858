/** Lists the scalar values of a JSON document, each with its pointer. */
import { isContainer, pointerTo } from "./json.ts";

export interface Leaf {
  /** A JSON pointer. */
  readonly pointer: string;
  readonly value: unknown;
}

/** The maximum nesting depth. Message envelopes and database rows are not this deep. */
const DEPTH_MAX = 8;

/** Returns all scalar fields, including nested ones. */
export function leavesOf(value: unknown, depthMax = DEPTH_MAX, pointer = ""): readonly Leaf[] {
  if (depthMax < 0) return [];
  if (!isContainer(value)) return pointer === "" ? [] : [{ pointer, value }];
  return Object.entries(value).flatMap(([name, one]) => leavesOf(one, depthMax - 1, `${pointer}${pointerTo(name)}`));
}
