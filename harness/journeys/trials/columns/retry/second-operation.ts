/**
 * Checks that neither the service nor its provider mistakes a user's second operation for a retry of the first.
 * A smoke test seldom has two, so the second is derived from the recorded request.
 */

import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { withoutIds } from "../../../../model/target/operation.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import { callCountOf } from "../../../play/baselines/baselines.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { withNewValues } from "../../experiments/requests/siblings.ts";
import { withKey, withNewKey } from "../../experiments/requests/variants.ts";
import { hasOwnKey, type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { tryAll } from "../try-plans.ts";

export const trySecondOperation: Phase = async (route) => tryAll(route.run, await secondOperationPlans(route));

export async function secondOperationPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, name, baselines } = route;
  const once = await baselines.of([name]);
  // An earlier request may have sent the same idempotency key to the provider.
  // Confirm that with a run that waits for background calls, which the first baseline may have missed.
  const hasMismatchedCall = baselines.trials.some(({ end }) => end.mismatchedCalls);
  if (hasMismatchedCall && (await baselines.of([name], {}, { isPatient: true })).trial.end.mismatchedCalls)
    return [planOf([name])];
  if (hasOwnKey(route)) return newKeyPlans(route, once);
  const second = callCountOf(once) > 0 && !request.isSigned ? withNewValues(request)[0]?.(1) : undefined;
  return second ? mismatchPlans(route, second) : [];
}

async function newKeyPlans(route: JourneyRoute, once: Baseline): Promise<readonly TrialPlan[]> {
  const { request, run, baselines } = route;
  const { name, judge } = run;
  const second = join(route, withNewKey(request, 1));
  const both = await baselines.of([name, second]);
  if (failsToStoreNewKey(route, both)) return [planOf([name, second])];
  if (!judge.runsAgain(run.record(), both.trial)) return ignoredKeyPlans(route, both);
  // This sequence retries only the second operation, because the trial ends with a retry of the first anyway.
  const retries = sequenceTrial("variation", [name, second, second], { expects: [[name], [name, second]] });
  // If the key sent to the provider is derived from the payload or the object, the provider merges distinct operations,
  // such as two equal refunds.
  const isMerged = both.play.open.length === 0 && deduplicatedCallsIn(both) > 2 * deduplicatedCallsIn(once);
  const [other] = (await otherFieldsOf(route)).requests;
  return [
    ...(isMerged ? [planOf([name, second])] : []),
    ...(other ? await refusedPayloadPlans(route, other) : []),
    ...(other && isMerged ? await mismatchPlans(route, withNewKey({ ...request, ...other }, 1)) : []),
    ...(run.ignoresRepeats || both.play.open.length > 0 ? [] : [retries]),
  ];
}

/**
 * Handles a request that was not executed despite its new idempotency key. That is correct if a unique field or the
 * object allows only one operation. It is a defect if the service supports keys, but still treats the new key as used
 * after each field of the request was changed in turn.
 */
async function ignoredKeyPlans(route: JourneyRoute, both: Baseline): Promise<readonly TrialPlan[]> {
  if (route.run.hasFailed("other-payload")) return [];
  const { requests, untried, inner } = await otherFieldsOf(route);
  if (
    requests.length === 0 ||
    untried.length + inner.length > 0 ||
    !haveSameResult(route, both, await route.baselines.of([route.name, route.name]))
  )
    return [];
  for (const other of requests) if (!(await treatsNewKeyAsUsed(route, other))) return [];
  return (await usesKeys(route)) ? [planOf(both.trial.sent)] : [];
}

/**
 * Plans a trial if a different payload with a new key is refused as if the key were used.
 * Each payload must work twice on its own, which rules out a business limit.
 */
async function refusedPayloadPlans(route: JourneyRoute, other: FixedRequest): Promise<readonly TrialPlan[]> {
  const second = join(route, withNewKey({ ...route.request, ...other }, 1));
  const withNew = await route.baselines.of([route.name, second]);
  if (withNew.play.open.length === 0 || !(await treatsNewKeyAsUsed(route, other))) return [];
  return (await route.baselines.of([other.name, second])).play.open.length === 0 ? [planOf([route.name, second])] : [];
}

/** Whether `other`, sent after the recorded request, has the same result with a new idempotency key as with the used one. */
async function treatsNewKeyAsUsed(route: JourneyRoute, other: FixedRequest): Promise<boolean> {
  const withUsed = await route.baselines.of([route.name, join(route, other)]);
  const withNew = await route.baselines.of([route.name, join(route, withNewKey({ ...route.request, ...other }, 1))]);
  return haveSameResult(route, withNew, withUsed);
}

/** Whether the statement that stored the first idempotency key stores nothing for the second, and that request gets a 5xx. */
function failsToStoreNewKey({ run }: JourneyRoute, { points, trial }: Baseline): boolean {
  const { keyRecords = [] } = run.record().facts.evidence ?? {};
  const claim = points.find(({ at }) => at.kind === "write" && keyRecords.includes(at.place))?.at.statement?.name;
  const storesNothing =
    claim !== undefined && points.some(({ at }) => at.kind === "read" && at.statement?.name === claim);
  return storesNothing && (trial.end.responses[1]?.status ?? 0) >= 500;
}

async function usesKeys(route: JourneyRoute): Promise<boolean> {
  if (route.run.record().facts.evidence?.holdsKey.length) return true;
  return (await effectAlone(route, withKey(route.request, "with an empty key", ""))) === "refused";
}

/**
 * Whether two runs end with the same state and response.
 * Refusals must have the same text too, because one status may mean "key reused" or "already paid".
 */
function haveSameResult({ comparison }: JourneyRoute, one: Baseline, other: Baseline): boolean {
  const responseOf = ({ play }: Baseline): string => {
    const last = play.outcomes.at(-1);
    return last?.kind === "responded" ? `${last.status} ${play.open.length > 0 ? withoutIds(last.body.text) : ""}` : "";
  };
  return responseOf(one) === responseOf(other) && comparison.isEqual(one.trial.end.changes, other.trial.end.changes);
}

async function mismatchPlans(route: JourneyRoute, second: FixedRequest): Promise<readonly TrialPlan[]> {
  const { trial } = await route.baselines.of([route.name, join(route, second)], {}, { isPatient: true });
  return trial.end.mismatchedCalls && route.run.judge.runsAgain(route.run.record(), trial) ? [planOf(trial.sent)] : [];
}

function planOf(sent: readonly string[]): TrialPlan {
  return sequenceTrial("variation", sent, { expects: [sent.slice(0, -1), sent] });
}

/** Counts the outgoing calls that had no effect at the provider, such as those that it deduplicated. */
function deduplicatedCallsIn(one: Baseline): number {
  return callCountOf(one) - one.trial.end.changes.filter(({ kind }) => kind === "call").length;
}
