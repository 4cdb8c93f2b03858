/**
 * Sends related operations one after the other, such as two events with the same id from different senders.
 * Checks that the second operation has neither too many nor too few effects.
 */

import { tryKind } from "../../experiments/bounds/bound-trials.ts";
import type { Phase } from "../../journey-route.ts";

export const tryBounds: Phase = async (route) => {
  for (const kind of ["equalEffects", "whileQueued", "otherSender"] as const) await tryKind(route, kind);
};
