/**
 * The kinds of trials, the likeliest first. Each route gets one kind before any route gets the next. They form tiers, and
 * a route that does not play clean is cured before the next tier begins.
 */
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
  /** A quick run gives no other phase to a request whose writes could only give notes, or whose restarts take long. */
  readonly isBasic?: true;
  /** Only the first environment has Toxiproxy, and the self-check plants its defects in the trials of that one. */
  readonly needsFirstEnvironment?: true;
  /** It comes last, because a restart ends the sessions that only the memory of the service holds. */
  readonly restarts?: true;
}

interface Tier {
  readonly title: string;
  readonly phases: readonly ListedPhase[];
}

const DUPLICATES: readonly ListedPhase[] = [
  {
    title: "repeats",
    play: ({ run }) => noteRepeatLines(run).then(() => tryRepeat(run)),
    isBasic: true,
    needsFirstEnvironment: true,
  },
  { title: "held duplicates", play: ({ run }, extent) => tryDuplicates(run, extent) },
  { title: "bursts", play: ({ run }, extent) => tryBursts(run, extent), isBasic: true, needsFirstEnvironment: true },
  { title: "late repeats", play: tryLateRepeats, isBasic: true },
  { title: "other uses of the key", play: tryOtherUses, isBasic: true },
];

const RACES: readonly ListedPhase[] = [
  { title: "the last allowed request", play: tryLastAllowed },
  { title: "races with other requests", play: tryPairs },
  { title: "races after a first request", play: tryLaterRace },
  { title: "races on two objects", play: tryOtherObjects },
];

const ERRORS: readonly ListedPhase[] = [
  { title: "errors", play: ({ run }, extent) => tryErrors(run, extent) },
  { title: "lost responses", play: ({ run }) => tryLostResponse(run), needsFirstEnvironment: true },
  // The errors show which stored times must not age.
  { title: "expired leases", play: tryExpiredLeases },
];

const KILLS: ListedPhase = { title: "kills", play: ({ run }, extent) => tryKills(run, extent), restarts: true };

export const TIERS: readonly Tier[] = [
  { title: "repeats and duplicates", phases: DUPLICATES },
  { title: "races between requests", phases: RACES },
  { title: "errors", phases: ERRORS },
  { title: "kills", phases: [KILLS] },
];

/** With the earlier tiers, because a route may need them again. `tier`: from 0. */
export function phasesUpTo(tier: number): readonly ListedPhase[] {
  return TIERS.slice(0, tier + 1).flatMap(({ phases }) => phases);
}

export const NOT_BEGUN = "the run ended before its first trial";

/** What a route has had, and what it lacks. Undefined: it has had all. */
export function gapInWords(done: ReadonlySet<string>): string | undefined {
  const isDone = ({ title }: ListedPhase): boolean => done.has(title);
  if (TIERS.every(({ phases }) => phases.every(isDone))) return undefined;
  if (done.size === 0) return NOT_BEGUN;
  const had = TIERS.flatMap(({ title, phases }) =>
    phases.every(isDone) ? `all ${title}` : phases.filter(isDone).map((one) => one.title),
  );
  const lacks = TIERS.flatMap(({ title, phases }) => {
    const left = phases.filter((one) => !isDone(one));
    if (left.length <= 1) return left.map((one) => one.title);
    return left.length < phases.length ? `the other ${title}` : title;
  });
  return `no failure in ${had.join(", ")}. Not tested: ${lacks.join(", ")}`;
}
