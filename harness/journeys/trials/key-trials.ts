/** Trials for requests that must take effect only once: late retries, and reuse of the idempotency key by other requests. */

import { formIn } from "../../model/run/route-identity.ts";
import type { CellGap } from "../../model/run/scorecard.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { holds } from "../play/state/checkpoint.ts";
import { clientIdsOf, isNamedAsId, isRandom } from "../record/identity/client-ids.ts";
import { isSealed, NO_SIGNER } from "../record/identity/signers.ts";
import { EVENT_ROUTE } from "../record/once-evidence.ts";
import { sharesRow } from "./event-trials.ts";
import { differentOperationPlans } from "./identity/different-operations.ts";
import { tryOtherRequests } from "./identity/measured-payloads.ts";
import { otherFormPlans } from "./identity/other-forms.ts";
import { hasOwnKey, isShared, type JourneyRoute, laterThan, type Phase, startAfterRequest } from "./journey-route.ts";
import { objectPlans, payloadPlans, untriedFields, usedKeyPlans } from "./keys/payload-plans.ts";
import { askAboutUserHeaders } from "./keys/user-headers.ts";
import { otherUserPlans, secondCredentialPlans } from "./keys/user-plans.ts";
import { tryAll } from "./own-trials.ts";

/** Limits the later requests after which a retry is sent, because a large test suite has hundreds. */
const LATE_REPEATS_MAX = { quick: 4, whole: 20 };

/** Retries the request after its background jobs, after later requests, and at the end of the recorded test. */
export const tryLateRepeats: Phase = async (route, { isQuick }) => {
  const { request, run } = route;
  // Skip routes that keep state in process memory, because restoring a later checkpoint would not bring that state back.
  if (request.onceBy === undefined || run.plays.losesMemory) return;
  const later = laterThan(route).filter(({ changes }) => changes.length > 0);
  const near = later
    .filter((one) => !isQuick || sharesRow(request, one))
    .slice(0, LATE_REPEATS_MAX[isQuick ? "quick" : "whole"]);
  for (const earlier of new Set([request, ...near, ...later.slice(-1)])) {
    const { name, after } = earlier;
    // An id that names an object is free again once the test has deleted that object.
    if (request.mayNameObject && holds(request.after, request.key ?? "") && !holds(after, request.key ?? "")) continue;
    const words = `${request.name} again, ${name === request.name ? "when its work had ended" : `later than ${name}`}`;
    await run.try(
      sequenceTrial("repeat", [request.name], { ...startAfterRequest(route, earlier), expects: [[]], words }),
    );
  }
};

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

export async function tryOtherUsers(route: JourneyRoute): Promise<void> {
  const { run } = route;
  if (!hasOwnKey(route)) return run.noteGap("user", ...whyNoKey(route));
  const plans = isShared(route, "caller") ? "the contract lets users share their keys" : await otherUserPlans(route);
  if (typeof plans === "string") run.noteGap("user", "limit", plans);
  else await tryAll(run, plans);
  if (!isShared(route, "caller")) await askAboutUserHeaders(route);
  if (!run.hasFailed("repeat")) await tryAll(run, await secondCredentialPlans(route));
}

/** Recreates the request variants and checkpoints of the key-reuse trials, until every request named in `members` exists. */
export async function prepareKeyTrials(route: JourneyRoute, members: readonly string[]): Promise<void> {
  if (formIn({ sent: members })) for (const plan of [otherFormPlans, differentOperationPlans]) await plan(route);
  const planners = [
    usedKeyPlans,
    otherUserPlans,
    payloadPlans,
    ...(namesObject(route) ? [objectPlans] : []),
    secondCredentialPlans,
  ];
  for (const plan of hasOwnKey(route) ? planners : [])
    if (!members.every((member) => route.run.plays.requests.has(member))) await plan(route);
}

/** Explains an empty column that needs a key. "Cannot occur" needs evidence that the request has none. */
function whyNoKey({ request, run }: JourneyRoute): readonly [CellGap["kind"], string] {
  const mayBeOfClient = isSealed(request) && request.key === undefined && !EVENT_ROUTE.test(request.route);
  if (request.onceBy === "event" && !mayBeOfClient) return ["impossible", "an event keeps its payload and its sender"];
  if (isSealed(request)) return ["partial", NO_SIGNER];
  if (run.facts.repeat?.effect === "runs-again") return ["impossible", "each request is a new operation"];
  const id = clientIdsOf(request).find((one) => one.place === "field" && (isNamedAsId(one) || isRandom(one)));
  if (id === undefined || request.request.method !== "POST") return ["impossible", "the client chooses no key"];
  return [
    "partial",
    `no experiment showed that ${id.name} is a key. If it is one, let the test leave room for a second operation`,
  ];
}

function namesObject({ request: { route, request, key = "" } }: JourneyRoute): boolean {
  return route.split("/").includes(":id") && !request.path.split(/[/?]/).includes(key);
}
