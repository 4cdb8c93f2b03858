/** Sends related operations one after the other, and checks each against a limit on its effects. */

import { tryKind } from "../../experiments/bounds/bound-trials.ts";
import type { Phase } from "../../journey-route.ts";

export const tryBounds: Phase = async (route) => {
  for (const kind of ["equalEffects", "whileQueued", "otherSender"] as const) await tryKind(route, kind);
};
