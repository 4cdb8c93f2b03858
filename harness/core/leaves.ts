/** The single values of a JSON document, each with its pointer. */
import { isContainer, pointerTo } from "./json.ts";

export interface Leaf {
  /** A JSON pointer. */
  readonly pointer: string;
  readonly value: unknown;
}

/** Envelopes and rows are flatter than this. */
const DEPTH_MAX = 8;

/** The fields that hold a single value, also inside others. */
export function leavesOf(value: unknown, depthMax = DEPTH_MAX, pointer = ""): readonly Leaf[] {
  if (depthMax < 0) return [];
  if (!isContainer(value)) return pointer === "" ? [] : [{ pointer, value }];
  return Object.entries(value).flatMap(([name, one]) => leavesOf(one, depthMax - 1, `${pointer}${pointerTo(name)}`));
}
