/** Finds where a service starts to refuse, by a binary search over one number, such as a balance or an amount. */

/**
 * How many of two requests the service accepts in a state, if they are sent one after the other. "one": each succeeds
 * alone, but not after the other. "unknown": a store rejected the state, or the service gave no response.
 */
export type Headroom = "both" | "one" | "none" | "unknown";

/**
 * The range in which the search for limits changes a number, such as a balance. An "offset" counts the steps from the
 * recorded value (0) towards a limit, such as an empty balance. `reach` is the highest offset.
 */
export interface Scale {
  readonly reach: number;
  /** Lists of values at which a limit is likely, as steps from the recorded value, likeliest list first. Only hints. */
  readonly marks?: readonly (readonly number[])[];
  /**
   * Whether the binary search can stop early. `accepted` and `refused` are its current bounds. It can stop if they are
   * so close that no value between them could make the service accept exactly one of two requests.
   */
  isNarrow?(accepted: number, refused: number): boolean;
}

export interface Edge {
  /** The largest change of the recorded value, in steps, at which the service accepted both requests. */
  readonly accepted: number;
  /** The smallest tried change, in steps, at which it refused a request. If it refused none, the largest one tried. */
  readonly offset: number;
  readonly headroom: Headroom;
}

/**
 * Changes a number, such as a balance, by binary search until the service begins to refuse requests.
 * An "offset" counts the steps from the recorded value. At offset 0, the service must accept both requests.
 */
export async function edgeOf(scale: Scale, headroomAt: (offset: number) => Promise<Headroom>): Promise<Edge> {
  const { reach, marks = [], isNarrow } = scale;
  const far = reach > 0 ? await headroomAt(reach) : "both";
  let edge: Edge = { accepted: far === "both" ? reach : 0, offset: reach, headroom: far };
  while (edge.headroom !== "one" && edge.offset - edge.accepted > 1 && !isNarrow?.(edge.accepted, edge.offset)) {
    const offset = between(edge.accepted, edge.offset, marks);
    const headroom = await headroomAt(offset);
    edge = headroom === "both" ? { ...edge, accepted: offset } : { ...edge, offset, headroom };
  }
  return edge;
}

function between(low: number, high: number, marks: NonNullable<Scale["marks"]>): number {
  for (const list of marks) {
    const inside = [...new Set(list)].filter((one) => one > low && one < high).sort((one, other) => one - other);
    const middle = inside[Math.floor((inside.length - 1) / 2)];
    if (middle !== undefined) return middle;
  }
  // Split a wide range at its geometric mean and not in the middle, because small limits are more common.
  return Math.floor(high > 4 * (low + 1) ? Math.sqrt((low + 1) * high) : (low + high) / 2);
}
