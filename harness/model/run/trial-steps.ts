/** Builds the steps of trials and their descriptions. */

import { faultInWords, ORDINALS, pointInWords } from "./handler-words.ts";
import type { TrialKind } from "./related.ts";
import type { HandlerFault, ObjectStep, TrialPlan } from "./trial-plan.ts";

const LIST = new Intl.ListFormat("en");

/** The maximum number of commits of one handler to pause, each in its own trial. */
export const COMMITS_MAX = ORDINALS.length;

/** The trials that can be planned for a group before its handlers have been observed. */
export interface GroupPlan {
  /** The baseline trials, which define the correct results. */
  readonly clean: readonly TrialPlan[];
  /**
   * Baseline trials that run again at the end. Values that differ between the two runs, such as ids and times, are not
   * compared.
   */
  readonly twins: readonly TrialPlan[];
  readonly others: readonly TrialPlan[];
  /** Trials with one step that sends two members concurrently, so that their statements can be interleaved. */
  readonly races: readonly TrialPlan[];
  readonly faulted: readonly Faulted[];
  readonly disturbable: readonly Disturbable[];
}

/** A baseline sequence, and the members whose handlers get faults. */
export interface Faulted {
  readonly sequence: TrialPlan;
  readonly events: readonly string[];
  /** Whether each fault is also tested with a concurrent duplicate. */
  readonly hasDuplicates?: boolean;
}

export interface Disturbable {
  /** A baseline sequence, or one with a fault. */
  readonly sequence: TrialPlan;
  /** The members that may be reordered. They are the last steps of the sequence. */
  readonly movable: readonly string[];
  /** The members that may be delivered again. */
  readonly repeatable: readonly string[];
  /** Whether the members may be sent concurrently. */
  readonly isRace?: boolean;
}

export function trialOf(kind: TrialKind, steps: readonly ObjectStep[], more: Partial<TrialPlan> = {}): TrialPlan {
  const phrases = more.phrases ?? (steps.length === 0 ? ["the setup alone"] : steps.map(wordsOf));
  const plan = { kind, ...worded(phrases), steps, ...more };
  return more.variant === "equal-times" ? endingWith(plan, ", with equal timestamps") : plan;
}

export function worded(phrases: readonly string[]): Pick<TrialPlan, "words" | "phrases"> {
  return { words: phrases.join(", then "), phrases };
}

export function endingWith(plan: TrialPlan, ending: string): TrialPlan {
  const { phrases } = plan;
  return { ...plan, ...worded(phrases.with(-1, `${phrases.at(-1)}${ending}`)) };
}

/** Builds another trial in the same flow as the given one. */
export function trialInStoryOf({ story }: TrialPlan, kind: TrialKind, steps: readonly ObjectStep[]): TrialPlan {
  return trialOf(kind, steps, story === undefined ? {} : { story });
}

export function inTurn(members: readonly string[]): readonly ObjectStep[] {
  return members.map((member) => ({ do: "deliver", members: [member] }));
}

export function membersIn(step: ObjectStep): readonly string[] {
  if ("members" in step) return step.members;
  return step.do === "hold" ? [step.member, ...step.meanwhile] : [step.member];
}

function wordsOf(step: ObjectStep): string {
  if (step.do === "fail")
    return `${step.member} with ${step.hasDuplicate ? "its duplicate before " : ""}${faultInWords(step.fault)}`;
  if (step.do === "deliver" && step.agedMs !== undefined)
    return `a poll ${Math.round(step.agedMs / 1000)} s after its job`;
  const names = [...new Set(membersIn(step))];
  if (step.do === "overtake") {
    const other = step.members.length === 1 ? "the next run of its job" : (names[1] ?? "its duplicate");
    if (step.otherFails)
      return `${names[0]} paused beyond its lease before the ${pointInWords(step.at)}, with a duplicate that fails there, and then another`;
    if (step.members.length > 2) return `${names[0]} with two duplicates in turn before the ${pointInWords(step.at)}`;
    if (step.otherWaitsAt)
      return `${names[0]} ending after its lease, just before ${other} takes over with the ${pointInWords(step.otherWaitsAt)}`;
    if (step.pauseMs !== undefined)
      return `${names[0]} paused for ${Math.round(step.pauseMs / 1000)} s before the ${pointInWords(step.at)}, with ${other} meanwhile${step.thenFails ? ", and then an error there" : ""}`;
    if (step.untilPassed) return `${names[0]} and ${other} together at the ${pointInWords(step.at)}`;
    return `${names[0]} with ${other} ${step.isAfter ? "right after" : "before"} the ${pointInWords(step.at)}`;
  }
  if ("members" in step) {
    const { length } = step.members;
    if (length === 1) return names.join();
    const all =
      names.length === 1 ? `${names.join()} ${length === 2 ? "twice" : `${length} times`}` : LIST.format(names);
    return step.do === "deliver" ? `${all} at once` : `${all}, interleaved`;
  }
  const others = names.length === 1 ? "its duplicate" : LIST.format(step.meanwhile);
  const point = step.at === "call" ? "Stripe's response" : `the ${ORDINALS[step.at.commit - 1]} commit`;
  return `${step.member} with ${others} before ${point}`;
}

export function faultOf({ steps }: TrialPlan): { readonly member: string; readonly fault: HandlerFault } | undefined {
  return steps.find((step) => step.do === "fail");
}
