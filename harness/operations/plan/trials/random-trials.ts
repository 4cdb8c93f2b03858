/** Generates the trials of `fuzz`: a baseline sequence with a random mix of duplicates, races, and reordering. */
import type { Random } from "../../../core/random.ts";
import type { ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { type Disturbable, faultOf, inTurn, membersIn, trialInStoryOf } from "../../../model/run/trial-steps.ts";

/** The maximum number of deliveries that a trial adds to its baseline sequence. */
const EXTRAS_MAX = 3;

/**
 * A trial with a fault keeps the baseline order. Otherwise a lost event would look like a stale event that was
 * correctly skipped.
 */
export function randomTrial({ sequence, movable, repeatable, isRace }: Disturbable, random: Random): TrialPlan {
  if (isRace) return randomRace(sequence, shuffled(movable, random), random);
  const hasFault = faultOf(sequence) !== undefined;
  const fixed = sequence.steps.slice(0, sequence.steps.length - movable.length);
  const order = hasFault || random.below(2) === 0 ? movable : shuffled(movable, random);
  const isReordered = order.join() !== movable.join();
  let steps = isReordered ? [...fixed, ...inTurn(order)] : sequence.steps;
  for (let left = 1 + random.below(EXTRAS_MAX); left > 0 && repeatable.length > 0; left -= 1)
    steps = withExtra(steps, repeatable[random.below(repeatable.length)] ?? "", random);
  const hasRace = steps.some((step) => membersIn(step).length > 1);
  const kind = hasFault ? "fault" : isReordered ? "order" : hasRace ? "at-once" : "repeat";
  return trialInStoryOf(sequence, kind, steps);
}

/** Delivers a random range of the members concurrently, and the rest sequentially before and after it. */
function randomRace(sequence: TrialPlan, order: readonly string[], random: Random): TrialPlan {
  const from = random.below(order.length - 1);
  const to = from + 2 + random.below(order.length - from - 1);
  const race: ObjectStep = { do: "deliver", members: order.slice(from, to), isOneReplica: random.below(3) === 0 };
  return trialInStoryOf(sequence, "at-once", [...inTurn(order.slice(0, from)), race, ...inTurn(order.slice(to))]);
}

/** Adds a duplicate of the member, either concurrent with its first delivery or at a random later time. */
function withExtra(steps: readonly ObjectStep[], member: string, random: Random): readonly ObjectStep[] {
  const first = steps.findIndex((step) => membersIn(step).includes(member));
  const step = steps[first];
  if (step === undefined) return steps;
  if (step.do === "deliver" && random.below(2) === 0)
    return steps.with(first, {
      do: "deliver",
      members: [...step.members, member],
      isOneReplica: random.below(3) === 0,
    });
  return steps.toSpliced(first + 1 + random.below(steps.length - first), 0, ...inTurn([member]));
}

function shuffled(members: readonly string[], random: Random): readonly string[] {
  const ranked = members.map((member) => ({ member, rank: random.next() }));
  return ranked.sort((one, other) => one.rank - other.rank).map(({ member }) => member);
}
