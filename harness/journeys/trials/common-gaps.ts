/** Reasons for a missing trial that several phases give. Equal words share one footnote in the scorecard. */
import type { Handler } from "../plans/route-plans.ts";

export const LEFT_BY_QUICK = "--quick leaves these trials out. Run without it";
export const UNOBSERVED = "Idemproof cannot hold the statements of this store";

/** A proxy or a mock sees an effect of the request. None sees the writes to SQLite or to a file. */
export function isObserved({ points }: Handler): boolean {
  return points.some(({ isDurable }) => isDurable);
}
