/**
 * Finds defects that requests have even one after another, so that each baseline has them too.
 *
 * Take `POST /invoices/7/pay`, which sets the invoice to `paid` and charges a card. second-use.ts plans the same request
 * with a new key, and the bound "no such charge". If the service charges again, the run asks whether that is intended.
 * After the answer `once`, the trial fails.
 */

import { answerLine } from "../../../model/run/answer-line.ts";
import type { AskedGap, BoundKind, EffectBound } from "../../../model/run/effect-bound.ts";
import { BOUND_KINDS, breachOf } from "../../../model/run/effect-bound.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { answerOf, isStrict } from "./bound-plan.ts";
import { equalEffectPlans } from "./equal-effects.ts";
import { afterUndoPlans, otherSenderPlans, whileQueuedPlans } from "./false-duplicates.ts";
import { lostWebhookPlans } from "./lost-webhook.ts";
import { repeatedStepPlans } from "./repeated-step.ts";
import { secondUsePlans } from "./second-use.ts";

const PLANNERS: Readonly<Record<BoundKind, (route: JourneyRoute) => Promise<readonly BoundPlan[]>>> = {
  equalEffects: async (route) => [...(await equalEffectPlans(route)), ...repeatedStepPlans(route)],
  secondUse: secondUsePlans,
  afterUndo: afterUndoPlans,
  whileQueued: whileQueuedPlans,
  otherSender: otherSenderPlans,
  lostWebhook: lostWebhookPlans,
};

export const tryBounds: Phase = async (route) => {
  for (const kind of ["equalEffects", "secondUse", "afterUndo", "whileQueued", "otherSender"] as const)
    await tryKind(route, kind);
};

export const tryLostWebhook: Phase = async (route, { isQuick }) => {
  if (!isQuick || isStrict(route, "lostWebhook")) await tryKind(route, "lostWebhook");
};

/** Recreates the requests and checkpoints of a saved trial. */
export async function prepareBound(route: JourneyRoute, bound: EffectBound): Promise<void> {
  const plans = await PLANNERS[bound.kind](route);
  if (bound.repeatsStep !== undefined) bound.repeatsStep = plans.some((plan) => plan.bound.repeatsStep);
}

async function tryKind(route: JourneyRoute, kind: BoundKind): Promise<void> {
  const { run } = route;
  const situation = kind === "lostWebhook" ? "races" : "retry";
  // A later checkpoint does not bring back the state that the service keeps in its memory.
  if (run.plays.losesMemory && kind !== "equalEffects") {
    if (isStrict(route, kind))
      run.noteGap(situation, "limit", `${kind} was not tested, because the service keeps its state in memory`);
    return;
  }
  if (answerOf(route, kind) === BOUND_KINDS[kind].lenient) return;
  const plans = await PLANNERS[kind](route);
  if (plans.length === 0 && kind !== "equalEffects" && isStrict(route, kind))
    run.noteGap(situation, "partial", `the test has no requests for ${BOUND_KINDS[kind].name}`);
  for (const { byDefault, ...plan } of plans) {
    const level = isStrict(route, kind) ? "failure" : byDefault;
    const isBroken =
      level === "failure" ? (await run.try(plan))?.review.level === "failure" : await notesBreach(route, plan, level);
    if (isBroken) return;
    noteServerError(route, plan);
  }
}

/** A server error is no refusal, and no success. Its client retries, so the trial cannot say whether work is lost. */
function noteServerError({ run }: JourneyRoute, plan: Omit<BoundPlan, "byDefault">): void {
  const trial = run.trials.findLast(({ end }) => end.bound === plan.bound);
  const error = trial?.end.responses.find(({ status }) => status >= 500);
  if (error)
    run.noteGap(run.player.situationOf(plan), "partial", `${BOUND_KINDS[plan.bound.kind].name} gets ${error.status}`);
}

/** Plays a trial that must not fail the route. If two plays break its bound, notes that in the scorecard. */
async function notesBreach(
  { run }: JourneyRoute,
  plan: Omit<BoundPlan, "byDefault">,
  level: "question" | "note",
): Promise<boolean> {
  const { player, plays, facts } = run;
  await plays.of([], plan);
  let played = await player.play(plan, false);
  if (played?.review.level === "failure") played = await player.play(plan, true);
  // A rule of the owner has answered the question.
  if (played?.play.end.brokenRules) {
    if (await confirmsRule(run, plan)) return true;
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
  const [{ kind }, situation] = [plan.bound, player.situationOf(plan)];
  const { changes, beforeRepeat = changes } = played.play.end;
  const breach = redacted(
    breachOf(plan.bound, changes) ?? breachOf(plan.bound, beforeRepeat) ?? plan.words,
    plays.tools.stage.secrets,
  );
  const { name, strict } = BOUND_KINDS[kind];
  const gap: AskedGap =
    level === "note"
      ? { situation, kind: "partial", reason: `${breach}. To fail that, add \`${answerLine(facts, kind, strict)}\`` }
      : {
          situation,
          kind: facts.acceptsQuestions ? "limit" : "undecided",
          reason: `${name} may be wrong: answer the question`,
          asked: { kind, breach },
        };
  run.gaps.push(gap);
  return true;
}

/** Keeps the trial only if it fails by one of the `rules`. */
async function confirmsRule(run: JourneyRoute["run"], plan: Omit<BoundPlan, "byDefault">): Promise<boolean> {
  const { length } = run.trials;
  const isBroken = (await run.confirm(plan))?.play.end.brokenRules !== undefined;
  if (isBroken) run.plays.tools.stage.trialWatch?.fail(run.record());
  else run.trials.length = length;
  return isBroken;
}
