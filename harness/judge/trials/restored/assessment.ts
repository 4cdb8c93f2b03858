/** The one rule for a trial on a checkpoint: its state and its responses are those of one clean sequence. */
import type { RestoredGroup, RestoredTrial } from "../../../model/run/related.ts";
import type { TrialReview } from "../../../model/run/restored.ts";
import { differencesBetween, type StateDifference, siteOfDifference } from "../../../model/run/state-changes.ts";
import { isOtherAmount } from "./cell-senses.ts";
import { explainsResponses, playsFor, sequencesFor } from "./right-ends.ts";
import { isListedIn, type Weight, weightOf } from "./weight.ts";
import { type WrongResponse, wrongResponseIn } from "./wrong-responses.ts";

export interface WeighedDifference extends Weight {
  readonly difference: StateDifference;
}

export interface Assessment {
  /** The nearest clean trial. */
  readonly clean: RestoredTrial;
  readonly differences: readonly WeighedDifference[];
  readonly response: WrongResponse | null;
}

/** The fields of one document count as one site. */
const IN_DOCUMENT = /(\.\w+)\/\S*$/;
const LEVELS = ["failure", "question", "note"] as const;

/** Undefined: none of its clean sequences was played. */
export function assess(group: RestoredGroup, trial: RestoredTrial): Assessment | undefined {
  const plays = playsFor(group, trial);
  const fitting = plays.filter((clean) => explainsResponses(group, trial, clean));
  const all = (fitting.length > 0 ? fitting : plays).map((clean) => {
    const differences = differencesFrom(group, trial, clean);
    const comparison = { group, trial, clean, differences };
    const weighed = differences.map((difference) => ({ difference, ...weightOf(difference, comparison) }));
    const isRight = weighed.every(({ level }) => level === "note");
    return { clean, differences: weighed, response: wrongResponseIn(comparison, isRight, fitting.length > 0) };
  });
  return all.sort(byDistance)[0];
}

export function reviewTrial(group: RestoredGroup, trial: RestoredTrial): TrialReview {
  const sequences = sequencesFor(group, trial);
  const found = assess(group, trial);
  if (found === undefined)
    return { level: "failure", sites: [], places: [], hasSurplus: true, isFinal: false, sequences, nearest: [] };
  const level = levelOf(found);
  const worst = found.differences.filter((one) => one.level === level).map(({ difference }) => difference);
  const sites = worst.map(
    (one) => `${isSurplus(one) ? "more" : "less"} ${siteOfDifference(one).replace(IN_DOCUMENT, "$1")}`,
  );
  return {
    level,
    sites: [...new Set([...sites, ...(found.response?.level === level ? [found.response.kind] : [])])].sort(),
    places: [...new Set(worst.map(({ change }) => change.place))],
    hasSurplus: worst.some(isSurplus),
    isFinal:
      level === "failure" &&
      !found.response &&
      found.clean.sent.length > 0 &&
      worst.every(({ change, side }) => change.kind === "call" && side === "extra"),
    sequences,
    nearest: found.clean.sent,
  };
}

export function levelOf({ differences, response }: Assessment): TrialReview["level"] {
  return LEVELS.find((level) => [...differences, response].some((one) => one?.level === level)) ?? "right";
}

/** A row or a call too many, or a number that has moved further than it should. */
export function isSurplus(difference: StateDifference): boolean {
  if (difference.side !== "other") return difference.side === "extra";
  const was = Number(difference.change.was?.[difference.column] ?? 0);
  return isOtherAmount(difference) && Math.abs(Number(difference.found) - was) > Math.abs(Number(difference.due) - was);
}

function differencesFrom(group: RestoredGroup, trial: RestoredTrial, clean: RestoredTrial): readonly StateDifference[] {
  const { changes, isInJob, isSecondPlay } = trial.end;
  const { beforeJobs } = clean.end;
  const { varying } = group.restored;
  const mayBeEarly = beforeJobs !== undefined && !isInJob && !isSecondPlay;
  if (mayBeEarly && differencesBetween(changes, beforeJobs, varying).length === 0) return [];
  return differencesBetween(changes, clean.end.changes, varying).filter((one) => !isListedIn(group.rules.ignore, one));
}

/** The worst level decides first. Among equals, the shorter sequence explains better. */
function byDistance(one: Assessment, other: Assessment): number {
  const gaps = LEVELS.map((level) => countAt(one, level) - countAt(other, level));
  return gaps.find((gap) => gap !== 0) ?? one.clean.sent.length - other.clean.sent.length;
}

/** A row counts once, however many of its cells differ. */
function countAt({ differences, response }: Assessment, level: Weight["level"]): number {
  const rows = new Set(differences.flatMap((one) => (one.level === level ? one.difference.change : [])));
  return rows.size + Number(response?.level === level);
}
