/** Trials that send a used idempotency key with another payload, object, or route. */

import { parseJson } from "../../../../core/json.ts";
import { bodyTextOf } from "../../../../http/actions/request/exact-request.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { membersIn } from "../../../../model/run/trial-steps.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { payloadFieldsOf, SAME_EFFECT } from "../../experiments/requests/field-list.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { hasOwnKey, isShared, type Phase } from "../../journey-route.ts";
import { withErrorControls } from "../../keys/error-controls.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { tryOtherRequests } from "./measured-payloads.ts";
import { objectPlans } from "./object-plans.ts";
import { payloadPlans, usedKeyPlans } from "./payload-plans.ts";
import { hasUnreadKey, UNREAD_KEY } from "./unread-key.ts";
import { whyNoOtherPayload } from "./without-key.ts";

const UNREAD_BODY = "Idemproof finds no field to change in this body. Let the test send a second one";

export const tryOtherPayloads: Phase = async (route) => {
  const id = "its key with another payload";
  if (!hasOwnKey(route)) return noteUnplayed(route, "payload", id, whyNoOtherPayload(route));
  const plans = await payloadPlans(route);
  const isUnread = plans.length > 0 && (await hasUnreadKey(route));
  await tryOtherRequests(route, isUnread ? plans.map(mayRunBoth) : plans);
  if (isUnread) noteUnplayed(route, "payload", id, UNREAD_KEY);
  else if (route.contract?.fingerprint === "none")
    noteUnplayed(route, "payload", id, "the contract does not compare payloads");
  else if (plans.length === 0 && (await otherFieldsOf(route)).unvaried.length === 0)
    noteUnplayed(route, "payload", id, hasUnreadBody(route.request.request) ? UNREAD_BODY : SAME_EFFECT);
};

export const tryUsedKeys: Phase = async (route) => {
  if (!hasOwnKey(route) || isShared(route, "endpoint")) return;
  await tryOtherRequests(route, await withErrorControls(route, usedKeyPlans(route)));
  await tryOtherRequests(route, await withErrorControls(route, await objectPlans(route)));
};

function mayRunBoth(plan: TrialPlan): TrialPlan {
  const [{ expects = [] }, sent] = [plan, plan.steps.flatMap(membersIn)];
  return expects.length === 1 ? { ...plan, expects: [...expects, sent] } : plan;
}

function hasUnreadBody(request: HttpRequest): boolean {
  const text = bodyTextOf(request);
  return text !== "" && parseJson(text) === undefined && payloadFieldsOf(request, false).length === 0;
}
