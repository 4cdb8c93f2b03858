/** Sends one kind of request until the service refuses. Races and the search of states both reach small limits so. */

/** The length of a series. A limit that the snapshot knows gets the longest, because the owner may have raised it. */
export const REPEATS_MAX = { quick: 12, whole: 50, saved: 60 };

export interface Repeats {
  readonly accepted: number;
  /** What became of the last request. `unsent`: it could not be built, or met a rate limit. */
  readonly end: "accepted" | "refused" | "unsent";
}

/** `send` gets the number of the earlier requests. */
export async function untilRefused(most: number, send: (earlier: number) => Promise<Repeats["end"]>): Promise<Repeats> {
  for (let accepted = 0; accepted < most; accepted += 1) {
    const end = await send(accepted);
    if (end !== "accepted") return { accepted, end };
  }
  return { accepted: most, end: "accepted" };
}
