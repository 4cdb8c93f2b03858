/** Turns one dial until the service refuses, and narrows down where that begins. */

/**
 * For how many of two requests in turn a state has room. With `one`, each works alone.
 * `unknown`: a store has refused the state, or the service gave no response.
 */
export type Room = "both" | "one" | "none" | "unknown";

/** Position 0 is the recorded state, and each further position leaves less room. */
export interface Scale {
  readonly reach: number;
  /** Positions at which a limit is likely, the likeliest list first. They only save probes. */
  readonly marks?: readonly (readonly number[])[];
  /** Whether no position between these two can have room for one. */
  isNarrow?(accepted: number, refused: number): boolean;
}

export interface Edge {
  /** The last position that was seen to have room for both. */
  readonly accepted: number;
  /** Where the search has ended. Without a refusal, that is the reach. */
  readonly position: number;
  readonly room: Room;
}

/** Position 0 must have room for both. */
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
  // Small limits are more common than large ones, so the number of digits is found first.
  return Math.floor(high > 4 * (low + 1) ? Math.sqrt((low + 1) * high) : (low + high) / 2);
}
