/** Finds where a service starts to refuse, by a binary search over one number, such as a balance or an amount. */

/**
 * How many of two requests the service accepts in a state, if they are sent one after the other. "one": each succeeds
 * alone, but not after the other. "unknown": a store rejected the state, or the service gave no response.
 */
export type Room = "both" | "one" | "none" | "unknown";

/**
 * The range in which the search changes a number. Position 0 is the recorded value, and `reach` is the last position.
 * Each higher position is closer to a limit, such as a lower balance.
 */
export interface Scale {
  readonly reach: number;
  /** Lists of positions at which a limit is likely, likeliest list first. They only speed up the search. */
  readonly marks?: readonly (readonly number[])[];
  /**
   * Whether the search can stop: these two positions are so close that the service cannot accept exactly one of the two
   * requests at any position between them.
   */
  isNarrow?(accepted: number, refused: number): boolean;
}

export interface Edge {
  /** The last position at which both requests were accepted. */
  readonly accepted: number;
  /** The position at which the search ended. If nothing was refused, that is the scale's last position. */
  readonly position: number;
  readonly room: Room;
}

/** Searches for the position at which refusals begin. Both requests must be accepted at position 0. */
export async function edgeOf(scale: Scale, roomAt: (position: number) => Promise<Room>): Promise<Edge> {
  const { reach, marks = [], isNarrow } = scale;
  const far = reach > 0 ? await roomAt(reach) : "both";
  let edge: Edge = { accepted: far === "both" ? reach : 0, position: reach, room: far };
  while (edge.room !== "one" && edge.position - edge.accepted > 1 && !isNarrow?.(edge.accepted, edge.position)) {
    const position = between(edge.accepted, edge.position, marks);
    const room = await roomAt(position);
    edge = room === "both" ? { ...edge, accepted: position } : { ...edge, position, room };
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
