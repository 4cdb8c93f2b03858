/** The kinds of trials, the likeliest first. Each route gets one kind before any route gets the next. */
import { tryBursts, tryDuplicates, tryErrors, tryKills, tryRepeat } from "../checkpoints/own-trials.ts";
import type { Phase } from "./journey-route.ts";
import { tryLateRepeats, tryOtherUses } from "./key-trials.ts";
import { tryLastAllowed } from "./limit-trials.ts";
import { tryPairs } from "./pair-trials.ts";

export const PHASES: Readonly<Record<string, Phase>> = {
  repeats: ({ run }) => tryRepeat(run),
  "held duplicates": forEffects(({ run }, extent) => tryDuplicates(run, extent)),
  bursts: ({ run }) => tryBursts(run),
  errors: forEffects(({ run }, extent) => tryErrors(run, extent)),
  "late repeats": tryLateRepeats,
  "other uses of the key": tryOtherUses,
  "the last allowed request": forEffects(tryLastAllowed),
  "races with other requests": forEffects(tryPairs),
};

/** They come last, because a restart ends the sessions that only the memory of the service holds. */
export const KILLS: Phase = forEffects(({ run }, extent) => tryKills(run, extent));

/** A quick run leaves the phase out for a request whose writes could only give notes. */
function forEffects(phase: Phase): Phase {
  return async (route, extent, routes) =>
    extent.isQuick && route.run.writesOnlyRecords ? undefined : phase(route, extent, routes);
}
