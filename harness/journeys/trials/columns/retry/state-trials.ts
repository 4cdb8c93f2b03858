/**
 * Learns the states of each object, and checks that the service still refuses the requests that a state forbids.
 *
 * Take a test that charges an order, ships it, and refunds a part.
 *
 * 1. object-kinds.ts sees that the three requests act on one order.
 * 2. search.ts sends each of them as a new operation, in each state that it reaches.
 * 3. saved-guards.ts finds steps that the snapshot lists as refused, but that now move money or call a provider. They
 *    fail, and so does a step that now books a second time. Any other step that does more than in the snapshot, or no
 *    longer books, raises a question.
 * 4. second-bookings.ts, swallowed-steps.ts, and late-steps.ts find steps that look harmful even without a snapshot.
 *    The run asks about them, unless the owner has answered.
 *
 * The search only finds suspects. A trial then plays each suspect step twice, and decides.
 */

import { BOUND_SETTINGS, breachOf } from "../../../../model/run/effect-bound.ts";
import { stateName } from "../../../../model/run/object-states.ts";
import { inTurn, trialOf } from "../../../../model/run/trial-steps.ts";
import { isSameScope, scopeOf } from "../../../../model/target/route-answer.ts";
import { answerOf, customerPartOf, isStrict, mustRun } from "../../experiments/bounds/answers.ts";
import { tryBound } from "../../experiments/bounds/bound-trials.ts";
import { effectsOf } from "../../experiments/bounds/step-effects.ts";
import type { Explored } from "../../experiments/states/explore.ts";
import { explore, noteStates } from "../../experiments/states/explore.ts";
import { isAfterWait, isNatural, type Transition } from "../../experiments/states/explorer.ts";
import { falseRefusalsOf } from "../../experiments/states/false-refusals.ts";
import { joinWalk, sequenceInWords } from "../../experiments/states/join-walk.ts";
import { lateStepOf } from "../../experiments/states/late-steps.ts";
import { servesManyUses } from "../../experiments/states/many-uses.ts";
import { noteUnplayedLines, noteUnreached } from "../../experiments/states/open-states.ts";
import { partsNaming, secondBookingsOf } from "../../experiments/states/second-bookings.ts";
import type { Marks } from "../../experiments/states/state-graph.ts";
import { swallowedIn } from "../../experiments/states/swallowed-steps.ts";
import { ask, wrongPlayOf } from "../../experiments/unpromised.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { forbiddenBooking, tryAnswer, withoutBooking } from "./answer-trials.ts";
import { askAboutLostBooking, lostGuards, type Suspect } from "./changed-steps.ts";

export const tryStates: Phase = async (route, _, routes) => {
  const all = await explore(route, routes);
  const marks: Marks = new Map();
  noteStates(route, all);
  noteUnplayedLines(route, all, routes);
  if (route.plays.losesMemory) return noteMemory(route);
  noteUnreached(route, all, "retry");
  for (const one of all) noteFalseRefusal(route, one);
  for (const { explorer, own } of all)
    for (const transition of own.filter((one) => one.to.path.find(({ breaksRule }) => breaksRule) === one)) {
      const { members, start } = joinWalk(route, explorer, transition.from, [transition]);
      await route.baselines.of(members, start);
    }
  const surplus = all.flatMap((one) => lostGuards(route, one));
  for (const one of all) for (const transition of one.own) surplus.push(...(await secondUse(route, one, transition)));
  const fails = ({ byDefault }: Suspect): number => Number(byDefault === "failure");
  // Stop at the first confirmed problem in each list, because one defect shows in many states.
  for (const suspects of [surplus, all.flatMap((one) => [...swallowed(route, one), ...lateSteps(route, one)])])
    for (const suspect of suspects.toSorted((one, other) => fails(other) - fails(one))) {
      if (!(await isConfirmed(route, suspect))) continue;
      const { transition, byDefault } = suspect;
      marks.set(transition, byDefault === "failure" ? "failed" : "asked");
      break;
    }
  const unbooked = await askAboutLostBooking(route, all);
  if (unbooked) marks.set(unbooked, "asked");
  noteStates(route, all, marks);
  if (![...marks.values()].includes("failed")) await tryAnswer(route, all);
};

async function isConfirmed(
  route: JourneyRoute,
  { explorer, transition, question, ...rest }: Suspect,
): Promise<boolean> {
  const { members, start } = joinWalk(route, explorer, transition.from, [transition]);
  const plan = trialOf("variation", inTurn(members), {
    ...start,
    phrases: sequenceInWords(transition.to),
    expects: [[]],
  });
  // First wait without sending the request. The suspicious effect may come from an earlier request's slow job.
  const { changes } = (await route.baselines.of([], start, { isPatient: true })).trial.end;
  if (rest.bound.most === 0 && breachOf(rest.bound, changes)) {
    const reason = "the job of an earlier step still has effects in that state, so a suspect effect was not judged";
    route.run.candidates.leaveOpen(route.run.candidateOf({ ...plan, ...rest }), reason);
    return false;
  }
  if (question === undefined) return tryBound(route, { ...plan, ...rest });
  const isWrong = (await wrongPlayOf(route, { ...plan, bound: rest.bound })) !== undefined;
  if (isWrong) ask(route, "retry", question);
  return isWrong;
}

function noteFalseRefusal({ run }: JourneyRoute, { explorer, own }: Explored): void {
  const [first] = falseRefusalsOf(explorer);
  if (first === undefined || !own.includes(first)) return;
  const step = `\`${first.step.name}\` ${stateName(first.from.path.map(({ step }) => step.name))}`;
  run.candidates.leaveOpen(
    { situation: "retry", id: step },
    `${step} works in the test, but Idemproof's copy of it gets ${first.sent.response.status}, so the states after it were not explored`,
  );
}

function noteMemory(route: JourneyRoute): void {
  const isPromised = isStrict(route, "secondUse") || isStrict(route, "afterUndo") || route.request.scope !== undefined;
  const reason = "the states of its object were not explored, because the service keeps its state in memory";
  if (isPromised || effectsOf(route, route.request).moves.length > 0)
    route.run.candidates.leaveOpen({ situation: "retry", id: "the states of its object" }, reason);
}

async function secondUse(route: JourneyRoute, explored: Explored, transition: Transition): Promise<readonly Suspect[]> {
  const [{ request, run }, { explorer, check }] = [route, explored];
  // Skip a route that executes even an identical repeat a second time.
  // Other checks already report that as a failure or a question, unless the target file allows it.
  if (run.facts.repeat?.effect === "runs-again" || answerOf(route, "secondUse") === "allowed") return [];
  // Skip a state that was reached through a request which the service should have refused.
  // The stored amounts in such a state may already be wrong.
  if (check.lost.some((one) => !one.isAsked && transition.from.path.includes(one.transition))) return [];
  // After a wait, a new booking may be due, such as a daily bonus.
  if (!isNatural(transition.to) || isAfterWait(transition.to)) return [];
  const forbidden = forbiddenBooking(route, explorer, transition);
  if (forbidden) return [{ explorer, transition, byDefault: "failure", bound: forbidden }];
  for (const found of secondBookingsOf(explorer, transition)) {
    const { earlier, moves, words, answer } = found;
    // If this route has no `secondUse` setting, use that of the earlier request's route, so that one answer covers both.
    const setting = answerOf(route, "secondUse") ?? answerOf(route, "secondUse", earlier?.sent.route);
    const isForbidden =
      setting === "once"
        ? !answer?.startsWith("once up to")
        : answer !== undefined && isSameScope(request.scope, scopeOf(answer));
    if (!isForbidden && (setting || request.scope || request.answer === "allowed")) return [];
    if (await servesManyUses(explored, found)) continue;
    const ofUser =
      transition.step.way === "other" &&
      earlier &&
      `once per ${customerPartOf(earlier.sent, transition.sent)}, ${partsNaming(transition)}`;
    const lenient = ofUser || (request.key === undefined ? "allowed" : "once per key");
    const [bound, byDefault] = [withoutBooking(moves, words), isForbidden ? "failure" : "question"] as const;
    return [{ explorer, transition, bound, byDefault, ...(answer && { answers: { strict: answer, lenient } }) }];
  }
  return [];
}

function lateSteps(route: JourneyRoute, { explorer, own }: Explored): readonly Suspect[] {
  return own.flatMap((transition): Suspect | [] => {
    const bound = isNatural(transition.to) ? lateStepOf(route, transition) : undefined;
    if (!bound || answerOf(route, bound.kind) === BOUND_SETTINGS[bound.kind].lenient) return [];
    return { explorer, transition, bound, byDefault: isStrict(route, bound.kind) ? "failure" : "question" };
  });
}

function swallowed(route: JourneyRoute, { explorer, own }: Explored): readonly Suspect[] {
  return own.flatMap((transition): Suspect | [] => {
    const found = isNatural(transition.to) ? swallowedIn(transition) : undefined;
    const must = found && mustRun(route, "afterUndo", found.earlier.sent, transition.sent);
    if (!found || must === false) return [];
    const answers =
      transition.sent.key === undefined
        ? { strict: "allowed", lenient: "once" }
        : { strict: "once", lenient: `once per ${partsNaming(transition)}` };
    return { explorer, transition, answers, bound: found.bound, byDefault: must ? "failure" : "question" };
  });
}
