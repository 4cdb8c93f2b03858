/** The kinds of trials, the likeliest first. Each route gets one kind before any route gets the next. */
import {
  tryBursts,
  tryDuplicates,
  tryErrors,
  tryKills,
  tryLostResponse,
  tryRepeat,
} from "../checkpoints/own-trials.ts";
import { noteRepeatLines } from "./journey-lines.ts";
import type { Phase } from "./journey-route.ts";
import { tryLateRepeats, tryOtherUses } from "./key-trials.ts";
import { tryExpiredLeases } from "./lease-trials.ts";
import { tryLastAllowed, tryLaterRace, tryOtherObjects } from "./limit-trials.ts";
import { tryPairs } from "./pair-trials.ts";

export interface ListedPhase {
  readonly title: string;
  readonly play: Phase;
  /** A quick run gives no other phase to a request whose writes could only give notes. */
  readonly isBasic?: true;
  /** Only the first environment has Toxiproxy, and the self-check plants its defects in the trials of that one. */
  readonly needsFirstEnvironment?: true;
  /** It comes last, because a restart ends the sessions that only the memory of the service holds. */
  readonly restarts?: true;
}

export const PHASES: readonly ListedPhase[] = [
  {
    title: "repeats",
    play: ({ run }) => noteRepeatLines(run).then(() => tryRepeat(run)),
    isBasic: true,
    needsFirstEnvironment: true,
  },
  { title: "held duplicates", play: ({ run }, extent) => tryDuplicates(run, extent) },
  { title: "bursts", play: ({ run }, extent) => tryBursts(run, extent), isBasic: true, needsFirstEnvironment: true },
  { title: "errors", play: ({ run }, extent) => tryErrors(run, extent) },
  { title: "lost responses", play: ({ run }) => tryLostResponse(run), needsFirstEnvironment: true },
  { title: "late repeats", play: tryLateRepeats, isBasic: true },
  { title: "other uses of the key", play: tryOtherUses, isBasic: true },
  { title: "the last allowed request", play: tryLastAllowed },
  { title: "races with other requests", play: tryPairs },
  { title: "races after a first request", play: tryLaterRace },
  { title: "races on two objects", play: tryOtherObjects },
  { title: "expired leases", play: tryExpiredLeases },
  { title: "kills", play: ({ run }, extent) => tryKills(run, extent), restarts: true },
];
