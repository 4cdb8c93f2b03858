/**
 * Finds the response to a lookup that the target file does not describe, such as `GET /charges?reference=…` after a takeover.
 * A response is right if the service understands it both ways: it charges no second time after a lost reply, and it does
 * charge after a failed call. The mock keeps such a response for the rest of the run. Otherwise the owner is asked.
 */

import { routeAt, siteOf } from "../../../model/run/outbound.ts";
import type { GuessedReply } from "../../../model/run/store-state.ts";
import type { HandlerFault, TrialPlan } from "../../../model/run/trial-plan.ts";
import { trialOf } from "../../../model/run/trial-steps.ts";
import type { FixedResponse } from "../../../model/target/target-dependencies.ts";
import { foundBodies, missingReplies, wordsNear } from "../../../service/mocks/lookups/likely-shapes.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import type { Play } from "../play.ts";
import type { Guess } from "../responses/guessed-replies.ts";
import type { RouteSetting } from "../route-setting.ts";

/** The most response formats to try. Each costs one run of a trial. */
const SHAPES_MAX = 60;

export interface Experiment {
  readonly setting: RouteSetting;
  /** The trial during which the mock had to guess a response. */
  readonly plan: TrialPlan;
  /** Runs a trial. Resolves to null if its breakpoint was not hit. Calling `isRight` may run more baselines. */
  play(plan: TrialPlan): Promise<{ readonly play: Play; isRight(): Promise<boolean> } | null>;
}

interface Occasion {
  /** The route that creates what the lookup finds. */
  readonly finds: string;
  readonly whenFound: TrialPlan | undefined;
  readonly whenMissing: TrialPlan;
  /** The response body that the mock has used so far. */
  readonly body?: GuessedReply["body"];
}

/** Searches for a mock response to a lookup, and returns whether it found one that the service understands. */
export async function learnLookup(experiment: Experiment, guess: Guess): Promise<boolean> {
  const { target, service, requests } = experiment.setting;
  const { guesses } = target.noise;
  const learned = service.running.dependencies?.mocks.find(({ name }) => name === guess.dependency)?.lookups.learned;
  if (learned === undefined || guess.found === undefined) return false;
  if (!guesses.learned.has(siteOf(guess)) && guesses.isFirstTry(guess, requests.main.name)) {
    const occasion = await occasionOf(experiment, guess);
    const use = (response: FixedResponse): void => void learned.set(guess.route, response);
    const best =
      occasion && (await search(experiment, guess, occasion, use).finally(() => learned.delete(guess.route)));
    if (best) guesses[best.isProved ? "learned" : "proposed"].set(siteOf(guess), best.response);
  }
  const response = guesses.learned.get(siteOf(guess));
  if (response) learned.set(guess.route, response);
  return response !== undefined;
}

/** Finds the trials that make the service send the lookup. Undefined if the lookup concerns nothing that the service created. */
async function occasionOf({ setting, plan, play }: Experiment, guess: Guess): Promise<Occasion | undefined> {
  const member = setting.name;
  const failing = (fault: HandlerFault): TrialPlan => trialOf("fault", [{ do: "fail", member, fault }]);
  const { points } = await setting.baselines.of([member]);
  const isWrite = ({ at }: ObservedStep): boolean =>
    at.kind === "call" && routeAt(at.place).dependency === guess.dependency && at.place !== siteOf(guess);
  let blind: Occasion | undefined;
  for (const { at } of points.filter((one) => isWrite(one) && (one.at.statement?.nth ?? 1) === 1)) {
    const [whenFound, whenMissing] = [failing({ id: "reply-lost", at }), failing({ id: "call-failed", at })];
    const finds = routeAt(at.place).route;
    const met = (await play(whenFound))?.play.guesses.filter((one) => siteOf(one) === siteOf(guess)) ?? [];
    const occasion = { finds, whenFound, whenMissing, body: guess.body };
    if (met.some(({ found }) => found?.includes(finds))) return occasion;
    if (met.length > 0) blind = { ...occasion, whenFound: undefined };
  }
  const [finds] = guess.found ?? [];
  return finds === undefined ? blind : { finds, whenFound: plan, whenMissing: plan, body: guess.body };
}

async function search(
  experiment: Experiment,
  guess: Guess,
  occasion: Occasion,
  use: (response: FixedResponse) => void,
) {
  const { finds, whenFound, whenMissing } = occasion;
  const words = wordsNear(experiment.setting.service.target.texts?.() ?? [], guess.route);
  const bodies = [...(occasion.body === undefined ? [] : [occasion.body]), ...foundBodies(guess.route, words)];
  const responses = bodies
    .slice(0, SHAPES_MAX)
    .map((body): FixedResponse => ({ finds, status: 200, headers: {}, body }));
  const resultOf = (response: FixedResponse, plan: TrialPlan) => {
    use(response);
    return resultOfPlay(experiment, plan, siteOf({ ...guess, route: finds }));
  };
  let nearest: FixedResponse | undefined;
  for (const response of responses) {
    const result = await resultOf(response, whenFound ?? whenMissing);
    if (result !== "misread") nearest ??= response;
    if (result !== "right") continue;
    if (whenFound === undefined) return { response, isProved: false };
    for (const notFound of missingReplies(response.body, words))
      if ((await resultOf({ ...response, notFound }, whenMissing)) === "right")
        return { response: { ...response, notFound }, isProved: true };
    if (nearest !== response) break;
  }
  const response = nearest ?? responses[0];
  return response && { response, isProved: false };
}

/**
 * Rates a candidate response.
 * `understood`: the request succeeds with the usual number of calls to `site`, but leaves another state.
 */
async function resultOfPlay({ setting, play }: Experiment, plan: TrialPlan, site: string) {
  const callsIn = (points: readonly ObservedStep[]): number => points.filter(({ at }) => at.place === site).length;
  const expected = callsIn((await setting.baselines.of([setting.name])).points);
  const played = await play(plan);
  if (played === null || played.play.open.length > 0 || callsIn(setting.target.gate.observed) !== expected)
    return "misread";
  return (await played.isRight()) ? "right" : "understood";
}
