/**
 * Checks that a repeat takes effect only once even if it looks different: it has the idempotency key's header twice, or
 * it is a new delivery of an event, with a new time and signature, and with the sender's retry headers or flags.
 * A request that the test sends without a key gets one.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { changed, headersOf } from "../../../../http/actions/request/exact-request.ts";
import { FORMS } from "../../../../model/run/route-identity.ts";
import { isNumeric, type StateChange } from "../../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { senseOfColumn } from "../../../../model/run/usual-names.ts";
import { valueFor } from "../../../../model/target/journeys.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { askAboutDeliveries } from "../../experiments/identity/delivery-fields.ts";
import { movablePartsOf, redelivered, withRetryHeaders } from "../../experiments/identity/redelivery.ts";
import { noteIdentity, probeFor } from "../../experiments/identity/route-identity.ts";
import { noteRemark, settingsOf } from "../../experiments/life/key-life.ts";
import { copyOf } from "../../experiments/requests/variants.ts";
import { type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { addedKeyPlans } from "../../keys/added-key.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { tryAll } from "../try-plans.ts";

/** How long to wait so that a new signature differs. Signatures contain the time in whole seconds. */
const NEW_SIGNATURE_MS = 1_000;

export const tryOtherForms: Phase = async (route) => {
  await tryAll(route.run, await otherFormPlans(route));
  if (!route.run.hasFailed("repeat") && deliveryFieldsOf(route) === undefined) await askAboutDeliveries(route);
};

export async function otherFormPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { onceBy, isSigned, request } = route.request;
  const isDelivered = onceBy === "event" || (onceBy && (isSigned || withRetryHeaders(request) !== request));
  if (route.run.ignoresRepeats) return [];
  return [
    ...(onceBy === "header" ? await headerTwicePlans(route) : []),
    ...(isDelivered || deliveryFieldsOf(route) ? await redeliveryPlans(route) : []),
    ...(await addedKeyPlans(route)),
  ];
}

/**
 * Sends the idempotency key's header twice. Node.js and WSGI join the two into `K, K`, so most services on them see a
 * new key. Only a faulty client or proxy does this, so the route fails only if the target file asks for that.
 */
async function headerTwicePlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, run } = route;
  const headers = headersOf(request.request).flatMap((one) =>
    one[1].replaceAll('"', "") === request.key ? [one, one] : [one],
  );
  const twice = copyOf(request, FORMS.headerTwice, changed(request.request, { headers }));
  const { repeatedHeader } = settingsOf(route);
  const probe = await probeFor(route);
  const result = await probe?.send(twice.request);
  if (probe && result) {
    const hasRun = probe.hasRun(result);
    noteIdentity(route, {
      headerTwice: hasRun ? "runs again" : result.isSuccess ? "the same key" : String(result.status),
    });
    const line = `journeys.${run.facts.journey}.repeatedHeader: same-key`;
    if (hasRun && repeatedHeader === undefined)
      noteRemark(route, `a retry with its key's header twice runs again. To fail that, add \`${line}\``);
  }
  if (repeatedHeader !== "same-key") return [];
  return [sequenceTrial("repeat", [run.name, join(route, twice)], { expects: [[run.name]] })];
}

async function redeliveryPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const { request, run, baselines } = route;
  const leaveOut = (reason: string): readonly TrialPlan[] => {
    noteUnplayed(route, "retry", "a new delivery", `a repeat with a new time and signature was not tested: ${reason}`);
    return [];
  };
  if (isSealed(request)) leaveOut(NO_SIGNER);
  const copy = withRetryHeaders(isSealed(request) ? request.request : await withNextFields(route));
  const again = copyOf(request, FORMS.redelivery, copy);
  if (copy === request.request && String(headersOf(again.request)) === String(headersOf(copy))) return [];
  const sent = [run.name, join(route, again)];
  const { play, trial } = await baselines.of([again.name]);
  if (play.open.length > 0) return leaveOut("the service refuses such a copy");
  const { changes = [] } = (await (await probeFor(route))?.send(again.request)) ?? {};
  const notesAttempt = changes.length > 0 && changes.every((one) => isNoteOfDelivery(route, one));
  const repeat = sequenceTrial("repeat", sent, { expects: notesAttempt ? [[run.name], sent] : [[run.name]] });
  // If the first delivery never arrives, the redelivery must do the work. Its stored values may differ, such as the
  // attempt number. So add a trial only if the redelivery alone skips a table or a call of the original request.
  const isLost = (await baselines.of([run.name])).trial.end.changes.some(
    ({ place }) => !run.records.includes(place) && trial.end.changes.every((one) => one.place !== place),
  );
  if (!isLost) return [repeat];
  const first = join(route, copyOf(request, FORMS.firstRedelivery, copy));
  return [repeat, sequenceTrial("repeat", [first], { expects: [[run.name]] })];
}

/** Advances the counters, times, and flags that a new delivery changes. */
async function withNextFields(route: JourneyRoute): Promise<HttpRequest> {
  const { request } = route;
  await sleep(Math.max(0, request.before.atMs + NEW_SIGNATURE_MS - Date.now()));
  const listed = deliveryFieldsOf(route);
  const absent = listed?.find((field) => movablePartsOf(request.request).every(({ name }) => name !== field));
  if (absent !== undefined)
    noteUnplayed(
      route,
      "retry",
      `a new delivery with another ${absent}`,
      `deliveryFields names ${absent}, but the request has no such counter, time, or flag`,
    );
  // Change the body's time only if the event has an id. Otherwise that time may be all that tells two events apart.
  return request.onceBy === "event" || listed
    ? redelivered(request.request, request.key !== undefined, listed)
    : request.request;
}

function deliveryFieldsOf(route: JourneyRoute): readonly string[] | undefined {
  return valueFor(route.request.route, settingsOf(route).deliveryFields);
}

/** Whether the change stores the latest attempt, time, or payload in the row that the first delivery has inserted. */
function isNoteOfDelivery({ request }: JourneyRoute, { kind, place, cells }: StateChange): boolean {
  const isOwnRow = request.changes.some((one) => one.place === place && one.kind === "insert");
  const isAmount = (column: string): boolean =>
    isNumeric(cells[column]) && !column.includes("/") && senseOfColumn(column) !== "bookkeeping";
  return kind === "update" && isOwnRow && !Object.keys(cells).some(isAmount);
}
