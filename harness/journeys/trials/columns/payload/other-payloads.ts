/** Sends a used key with another payload, object, or route. */

import { hasOwnKey, isShared, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { tryOtherRequests } from "./measured-payloads.ts";
import { objectPlans, payloadPlans, untriedFields, usedKeyPlans } from "./payload-plans.ts";
import { whyNoKey } from "./without-key.ts";

export const tryOtherPayloads: Phase = async (route) => {
  const { run, contract } = route;
  if (!hasOwnKey(route)) return run.noteGap("payload", ...whyNoKey(route));
  const plans = await payloadPlans(route);
  await tryOtherRequests(route, plans);
  const untried = await untriedFields(route, plans);
  if (contract?.fingerprint === "none") run.noteGap("payload", "limit", "the contract does not compare payloads");
  else if (untried.length > 0) {
    const reason = `no other valid value was found for ${untried.join(", ")}. Let the test send one`;
    run.noteGap("payload", plans.length > 0 ? "partial" : "limit", reason);
  } else if (plans.length === 0) run.noteGap("payload", "impossible", "no field changes the effect");
};

export const tryUsedKeys: Phase = async (route) => {
  if (!hasOwnKey(route) || isShared(route, "endpoint")) return;
  await tryOtherRequests(route, usedKeyPlans(route));
  if (namesObject(route)) await tryOtherRequests(route, await objectPlans(route));
};

export function namesObject({ request: { route, request, key = "" } }: JourneyRoute): boolean {
  return route.split("/").includes(":id") && !request.path.split(/[/?]/).includes(key);
}
