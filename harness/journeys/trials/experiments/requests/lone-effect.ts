/** Sends a modified copy of a request on its own, and compares its effect with that of the recorded request. */
import { onceFor } from "../../../../core/once-for.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export const UNAUTHORIZED = 401;

export type Effect = "unknown-user" | "refused" | "same" | "other";

const knownEffects = onceFor((_: RouteRun) => new Map<string, Effect>());

/** Returns the effect of sending only this request. The result is cached by the request's name. */
export async function effectAlone(route: JourneyRoute, request: FixedRequest): Promise<Effect> {
  const known = knownEffects(route.run);
  const effect = known.get(request.name) ?? (await playedAlone(route, request)).effect;
  known.set(request.name, effect);
  return effect;
}

/** Sends only this request, without keeping it registered for trials. If it is refused, `refusal` holds the response body. */
export async function playedAlone(
  { run, requests, plays }: JourneyRoute,
  request: FixedRequest,
): Promise<{ effect: Effect; refusal?: string; status?: number }> {
  const name = `${request.name}, alone`;
  requests.set(name, { ...request, name });
  try {
    const play = await plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], 0));
    await plays.lookBeforeJobs(play);
    const [outcome] = play.outcomes;
    const status = play.end.responses[0]?.status ?? 0;
    if (status === UNAUTHORIZED) return { effect: "unknown-user", status };
    if (play.open.length > 0)
      return { effect: "refused", status, refusal: outcome?.kind === "responded" ? outcome.body.text : "" };
    return {
      effect: play.end.changes.length > 0 && run.judge.hasOtherEffect(run.record(), play.record()) ? "other" : "same",
    };
  } finally {
    requests.delete(name);
  }
}
