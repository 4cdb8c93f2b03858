/** Repeats a request until the service refuses it. This reaches small limits, such as "at most 5 bookings". */

/**
 * The most requests to send one after another: with `--quick`, in a full run, and to reach a limit that the snapshot
 * file lists (`saved`). `saved` is the highest, because the service's limit may have grown since the snapshot.
 */
export const REPEATS_MAX = { quick: 12, whole: 50, saved: 60 };

export interface Repeats {
  readonly accepted: number;
  /** The result of the last request. `unsent` means that it could not be built, or hit a rate limit. */
  readonly end: "accepted" | "refused" | "unsent";
}

/** Calls `send` until it is refused, at most `most` times. `send` gets the number of requests sent so far. */
export async function untilRefused(most: number, send: (earlier: number) => Promise<Repeats["end"]>): Promise<Repeats> {
  for (let accepted = 0; accepted < most; accepted += 1) {
    const end = await send(accepted);
    if (end !== "accepted") return { accepted, end };
  }
  return { accepted: most, end: "accepted" };
}
