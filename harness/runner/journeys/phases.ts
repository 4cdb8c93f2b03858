/** The kinds of trials, the likeliest first. Each route gets one kind before any route gets the next. */
import { tryDuplicates, tryErrors, tryKills, tryRepeat } from "../checkpoints/own-trials.ts";
import type { Phase } from "./journey-route.ts";
import { tryLateRepeats, tryOtherUses } from "./key-trials.ts";
import { tryLastAllowed } from "./limit-trials.ts";
import { tryPairs } from "./pair-trials.ts";

export const PHASES: Readonly<Record<string, Phase>> = {
  repeats: ({ run }) => tryRepeat(run),
  "held duplicates": ({ run }, extent) => tryDuplicates(run, extent),
  errors: ({ run }, extent) => tryErrors(run, extent),
  "late repeats": tryLateRepeats,
  "other uses of the key": tryOtherUses,
  "the last allowed request": tryLastAllowed,
  "races with other requests": tryPairs,
};

/** They come last, because a restart ends the sessions that only the memory of the service holds. */
export const KILLS: Phase = ({ run }, extent) => tryKills(run, extent);
