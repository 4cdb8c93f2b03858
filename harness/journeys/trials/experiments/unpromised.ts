/** Plays a trial of a promise that the route may not have made. A wrong result is then a question, and no failure. */
import type { Question } from "../../../model/run/footprint.ts";
import type { QuestionGap } from "../../../model/run/route-identity.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { isWrong } from "../../play/ending/ending.ts";
import type { Played } from "../../play/trial-player.ts";
import type { JourneyRoute } from "../journey-route.ts";

/** Returns the second play if two plays go wrong in a way that `counts`. The route keeps neither of them. */
export async function wrongPlayOf(
  { run, baselines }: JourneyRoute,
  plan: TrialPlan,
  counts: (played: Played) => boolean = () => true,
): Promise<Played | undefined> {
  for (const sequence of plan.expects ?? []) await baselines.of(sequence, plan);
  const play = async (isSecond: boolean): Promise<Played | undefined> => {
    const played = await run.player.play(plan, isSecond);
    if (played === null || !counts(played)) return undefined;
    const review = await run.player.reviewInFull(played);
    return isWrong(review) ? { ...played, review } : undefined;
  };
  return (await play(false)) && play(true);
}

export function ask(route: JourneyRoute, situation: SituationId, question: Question): void {
  route.run.gaps.push(gapOf(route, situation, question));
}

export function gapOf({ run, service }: JourneyRoute, situation: SituationId, question: Question): QuestionGap {
  return {
    situation,
    kind: run.facts.acceptsQuestions ? "limit" : "undecided",
    candidate: question.name,
    reason: `answer the question about ${question.name}`,
    question: { ...question, message: redacted(question.message, service.secrets) },
  };
}
