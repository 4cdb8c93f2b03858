/**
 * Finds defects that requests have even one after another, so that each baseline has them too.
 *
 * Take a request that charges a card twice. equal-effects.ts plans it alone, with the bound "one such charge". The run
 * then asks whether the second one is intended. After the answer `once`, the trial fails.
 */

import { answerLine } from "../../../../model/run/answer-line.ts";
import type { Answers, AskedGap, BoundSetting, EffectBound } from "../../../../model/run/effect-bound.ts";
import { BOUND_NAMES, BOUND_SETTINGS, breachOf } from "../../../../model/run/effect-bound.ts";
import { membersIn } from "../../../../model/run/trial-steps.ts";
import { redacted } from "../../../../model/target/secrets.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { answerOf, isStrict, mustRun } from "./answers.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { equalEffectPlans } from "./equal-effects.ts";
import { otherSenderPlans, whileQueuedPlans } from "./false-duplicates.ts";
import { lostWebhookPlans } from "./lost-webhook.ts";
import { repeatedStepPlans } from "./repeated-step.ts";

type PlannedKind = Exclude<BoundSetting, "secondUse" | "afterUndo" | "staleRead">;

const PLANNERS: Readonly<Record<PlannedKind, (route: JourneyRoute) => Promise<readonly BoundPlan[]>>> = {
  equalEffects: async (route) => [...(await equalEffectPlans(route)), ...repeatedStepPlans(route)],
  whileQueued: whileQueuedPlans,
  otherSender: otherSenderPlans,
  lostWebhook: lostWebhookPlans,
};

/** Recreates the requests and checkpoints of a saved trial. */
export async function prepareBound(route: JourneyRoute, bound: EffectBound): Promise<void> {
  const plans = bound.kind in PLANNERS ? await PLANNERS[bound.kind as PlannedKind](route) : [];
  if (bound.repeatsStep !== undefined) bound.repeatsStep = plans.some((plan) => plan.bound.repeatsStep);
}

export async function tryKind(route: JourneyRoute, kind: PlannedKind): Promise<void> {
  const name = { situation: kind === "lostWebhook" ? "races" : "retry", id: BOUND_NAMES[kind] } as const;
  // A later checkpoint does not bring back the state that the service keeps in its memory.
  if (route.plays.losesMemory && kind !== "equalEffects") {
    if (isStrict(route, kind))
      route.run.candidates.leaveOpen(name, `${kind} was not tested, because the service keeps its state in memory`);
    return;
  }
  if (answerOf(route, kind) === BOUND_SETTINGS[kind].lenient) return;
  const plans = await PLANNERS[kind](route);
  if (plans.length === 0 && kind !== "equalEffects" && isStrict(route, kind))
    route.run.candidates.leaveOpen(name, `the test has no requests for ${BOUND_NAMES[kind]}`);
  for (const plan of plans.flatMap((one) => asAnswered(route, one, kind))) if (await tryBound(route, plan)) return;
}

function asAnswered(route: JourneyRoute, plan: BoundPlan, kind: PlannedKind): BoundPlan | [] {
  if (kind === "equalEffects" || kind === "lostWebhook")
    return isStrict(route, kind) ? { ...plan, byDefault: "failure" } : plan;
  const { request, requests, name } = route;
  const must = mustRun(route, kind, request, requests.named(plan.steps.flatMap(membersIn).at(-1) ?? name));
  const answers = {
    strict: request.onceBy ? "once" : "allowed",
    lenient: kind === "whileQueued" ? "once per job" : "once per key",
  };
  return must === false ? [] : { ...plan, answers, ...(must && { byDefault: "failure" }) };
}

/** Returns whether two plays break the bound. */
export async function tryBound(route: JourneyRoute, { byDefault, answers, ...plan }: BoundPlan): Promise<boolean> {
  const isBroken =
    byDefault === "failure"
      ? (await route.run.try(plan))?.review.level === "failure"
      : await notesBreach(route, plan, byDefault, answers);
  if (!isBroken) noteServerError(route, plan);
  return isBroken;
}

/** A server error is no refusal, and no success. Its client retries, so the trial cannot say whether work is lost. */
function noteServerError({ run }: JourneyRoute, plan: Omit<BoundPlan, "byDefault">): void {
  const trial = run.trials.findLast(({ end }) => end.bound === plan.bound);
  const error = trial?.end.responses.find(({ status }) => status >= 500);
  if (error) run.candidates.leaveOpen(run.candidateOf(plan), `${BOUND_NAMES[plan.bound.kind]} gets ${error.status}`);
}

/**
 * Runs a trial that cannot fail the route. If two runs both violate the trial's limit on effects, such as "at most one
 * charge", this asks the user a question or adds a note to the report.
 */
async function notesBreach(
  route: JourneyRoute,
  plan: Omit<BoundPlan, "byDefault">,
  level: "question" | "note",
  answers: Answers | undefined,
): Promise<boolean> {
  const { run, baselines, service } = route;
  const { player, facts } = run;
  await baselines.of([], plan);
  let played = await player.play(plan, false);
  if (played?.review.level === "failure") played = await player.play(plan, true);
  // A rule of the owner has answered the question.
  if (played?.play.end.brokenRules) {
    if (await confirmsRule(route, plan)) return true;
    delete played.play.end.brokenRules;
    played = { ...played, review: player.review(played.play) };
  }
  if (played?.review.level !== "failure") {
    // A trial that can give only a footnote must not keep the run from passing.
    if (level === "note") return false;
    if (played === null) run.noteMissed(plan);
    else run.trials.push(played.play.record());
    return false;
  }
  const [kind, situation] = [plan.bound.kind as BoundSetting, player.situationOf(plan)];
  const { changes, beforeRepeat = changes } = played.play.end;
  const breach = redacted(
    breachOf(plan.bound, changes) ?? breachOf(plan.bound, beforeRepeat) ?? plan.words,
    service.secrets,
  );
  const [name, { strict }] = [BOUND_NAMES[kind], BOUND_SETTINGS[kind]];
  const way = plan.walk && plan.walk.after.length > 1 ? `. The requests were ${plan.words}` : "";
  if (level === "note") {
    run.omitted.add(`${facts.route}: ${breach}. To fail that, add \`${answerLine(facts, kind, strict)}\``);
    return true;
  }
  const gap: AskedGap = {
    situation,
    kind: facts.acceptsQuestions ? "limit" : "undecided",
    candidate: redacted(run.candidateOf(plan).id, service.secrets),
    reason: `${name} may be wrong: answer the question`,
    asked: { kind, breach: breach + way, answers },
  };
  run.gaps.push(gap);
  return true;
}

/** Keeps the trial only if it fails by one of the `rules`. */
async function confirmsRule({ run, service }: JourneyRoute, plan: Omit<BoundPlan, "byDefault">): Promise<boolean> {
  const { length } = run.trials;
  const isBroken = (await run.confirm(plan))?.play.end.brokenRules !== undefined;
  if (isBroken) service.trialWatch?.fail(run.record());
  else run.trials.length = length;
  return isBroken;
}
