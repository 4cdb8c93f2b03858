/** Checks that a different request takes effect when no idempotency key says that it is a repeat. */

import { FORMS } from "../../../../model/run/route-identity.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sameBody } from "../../../../model/target/operation.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { clientIdsOf, freshId, suggestsKey } from "../../../record/identity/client-ids.ts";
import type { Probe } from "../../../record/identity/probe.ts";
import { withId } from "../../../record/identity/request-parts.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import { mustRun } from "../../experiments/bounds/answers.ts";
import { createsObjects, noteIdentity, probeFor } from "../../experiments/identity/route-identity.ts";
import { noteQuestion, noteRemark } from "../../experiments/life/key-life.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { copyOf, withNewKey } from "../../experiments/requests/variants.ts";
import { hasOwnKey, type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { withKey } from "../../keys/key-place.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { tryAll } from "../try-plans.ts";

export const tryDifferentOperations: Phase = async (route) => tryAll(route.run, await differentOperationPlans(route));

/** Whether a request without a key creates objects, and its repeat does not. */
export function mayMergeOperations(route: JourneyRoute): boolean {
  const { request, run } = route;
  const mayMerge = run.facts.repeat?.effect === "changes-nothing" && request.request.method === "POST";
  const isOfClient = request.onceBy !== "event" && !request.isScheduled && !isSealed(request);
  return request.key === undefined && isOfClient && mayMerge && createsObjects(route);
}

export async function differentOperationPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const probe = hasOwnKey(route) || mayMergeOperations(route) ? await probeFor(route) : undefined;
  if (probe === undefined) return [];
  return hasOwnKey(route) ? withoutKeyPlans(route, probe) : keylessPlans(route, probe);
}

/**
 * Plans to send two different requests, both without their optional idempotency key. Both should take effect.
 * If the second has no effect, it counts as lost only if the same request does take effect when it has a new key.
 */
async function withoutKeyPlans(route: JourneyRoute, probe: Probe): Promise<readonly TrialPlan[]> {
  const { request } = route;
  const { key = "", before } = request;
  if (withKey(request.request, key, null) === request.request) return [];
  const bare = (one: FixedRequest): FixedRequest => ({
    ...copyOf({ ...request, ...one }, FORMS.withoutKey, withKey(one.request, key, null)),
    onceBy: undefined,
    key: undefined,
    otherField: one.otherField,
  });
  const first = await probe.send(bare(request).request, before);
  // If even an identical request without a key runs again, the service does not deduplicate such requests at all.
  if (!probe.hasRun(first) || probe.hasRun(await probe.send(bare(request).request, first.end))) return [];
  noteRemark(route, "a second, equal request without a key does not run, even if the client means a new one");
  const { requests } = await otherFieldsOf(route);
  const lost: { readonly other: FixedRequest; readonly isSuccess: boolean }[] = [];
  let hasRun = false;
  for (const other of requests) {
    const result = await probe.send(bare(other).request, first.end);
    if (probe.hasRun(result)) hasRun = true;
    else if (probe.hasRun(await probe.send(withNewKey({ ...request, ...other }, 1).request)))
      lost.push({ other: bare(other), isSuccess: result.isSuccess });
  }
  const ignored = lost.flatMap(({ other, isSuccess }) => (isSuccess ? other : []));
  // The service executed some of the changed requests, so it detects duplicates by comparing only certain fields.
  // The target file or the user must say whether the service may ignore the other changed requests.
  if (hasRun) return asAnswered(route, bare(request), ignored);
  // A refusal gets only a note in the report. The client sees the refusal, so no operation is silently lost.
  if (ignored.length < lost.length)
    noteRemark(route, "only the first request without a key runs, and the next one is refused");
  return ignored.slice(0, 1).map((other) => planOf(route, bare(request), other));
}

/**
 * Changes one field at a time, and finds the changed requests that the service mistakes for the recorded request.
 * Such a request has its own effect when sent alone, but returns the first object when sent second.
 */
async function keylessPlans(route: JourneyRoute, probe: Probe): Promise<readonly TrialPlan[]> {
  const { request } = route;
  const { requests } = await otherFieldsOf(route);
  // Also try a new value for each id that the client has generated. `otherFieldsOf` misses those ids, because it keeps
  // only fields that change the request's effect, and effects that differ only in a random id count as equal.
  const withNewIds = clientIdsOf(request)
    .filter((id) => id.place === "field" && suggestsKey(id))
    .filter((id) => requests.every(({ otherField }) => otherField !== id.name))
    .map((id) => ({
      ...copyOf(request, `with another ${id.name}`, withId(request.request, id, freshId(id))),
      otherField: id.name,
    }));
  const ignored: FixedRequest[] = [];
  for (const other of [...requests, ...withNewIds]) {
    const result = await probe.send(other.request);
    const named = { ...other, name: `${other.name} ${FORMS.otherOperation}` };
    if (result.isSuccess && !probe.hasRun(result) && (await getsFirstObject(route, named))) ignored.push(named);
  }
  return asAnswered(route, request, ignored);
}

async function getsFirstObject(route: JourneyRoute, other: FixedRequest): Promise<boolean> {
  const { play, trial } = await route.baselines.of([route.name, join(route, other)]);
  const [first = [], second = []] = trial.end.responses.map(({ ids = {} }) => Object.values(ids));
  if (first.length > 0) return first.some((id) => second.includes(id));
  const [one, two] = play.outcomes;
  return one?.kind === "responded" && two?.kind === "responded" && sameBody(one.body, two.body);
}

/**
 * Handles requests that the service has ignored as duplicates of `first`, although they differ from it. Plans a trial
 * if the target file says that such a request must take effect. Asks the user if the target file does not say.
 */
function asAnswered(route: JourneyRoute, first: FixedRequest, ignored: readonly FixedRequest[]): readonly TrialPlan[] {
  if (ignored.length === 0) return [];
  const mustOf = (other: FixedRequest) => mustRun(route, "differentRequest", first, other);
  const lost = ignored.find(mustOf);
  if (lost) return [planOf(route, first, lost)];
  const fields = ignored.flatMap(({ otherField }) => otherField ?? []);
  const reason = `a request without a key is ignored if only ${fields.join(" or ")} differs`;
  if (mustOf(first) === undefined) {
    noteIdentity(route, { ignored: fields });
    noteQuestion(route, "payload", reason);
  } else if (hasOwnKey(route)) noteRemark(route, reason);
  else noteUnplayed(route, "payload", "a different request without a key", reason);
  return [];
}

function planOf(route: JourneyRoute, first: FixedRequest, second: FixedRequest): TrialPlan {
  const sent = [join(route, first), join(route, second)];
  return sequenceTrial("variation", sent, { expects: [sent.slice(0, 1), sent] });
}
