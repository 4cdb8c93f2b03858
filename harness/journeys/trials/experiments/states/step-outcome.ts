/**
 * Classifies what a request did: it moved an amount or called a provider (`books`), made other changes (`runs`),
 * succeeded without a change (`ignored`), or was `refused`.
 */

import { lastingWorkIn } from "../../../../model/run/effect-bound.ts";
import type { StepOutcome } from "../../../../model/target/saved-state.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { StepEffects } from "../bounds/step-effects.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import type { SentOperation } from "./sender.ts";

/**
 * Classifies a request's outcome. Even after an error response, the outcome is `books` if the request called a provider
 * or changed a stored total, such as a balance, as the recorded request did.
 */
export function outcomeOf(
  route: JourneyRoute,
  { trace: { recorded, sent }, isSuccess }: SentOperation,
): StepEffects & { readonly outcome: StepOutcome } {
  const effects = effectsOf(route, recorded, sent);
  const { moves, changes } = effects;
  if (isSuccess) return { ...effects, outcome: moves.length > 0 ? "books" : changes.length > 0 ? "runs" : "ignored" };
  const usual = effectsOf(route, recorded).moves;
  const work = lastingWorkIn(
    changes,
    usual.map(({ pattern }) => pattern),
  );
  const lasting = moves.filter(
    ({ site, pattern }) => usual.some((one) => one.site === site) && work.some(({ place }) => place === pattern.place),
  );
  return { ...effects, moves: lasting, outcome: lasting.length > 0 ? "books" : "refused" };
}
