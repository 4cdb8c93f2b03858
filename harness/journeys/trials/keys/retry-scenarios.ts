/**
 * Scenarios that resend a request with the same idempotency key: after its response, while it is in flight,
 * and after an error.
 */

import { parseJson } from "../../../core/json.ts";
import { inLayout, withDecimalPoint } from "../../../core/payload-text.ts";
import { bodyTextOf, changed, headersOf } from "../../../http/actions/request/exact-request.ts";
import { internalHeader } from "../../../http/headers.ts";
import type { Seen } from "../../../model/run/key-checks.ts";
import { describe } from "../../../model/target/operation.ts";
import { effectPoint, holdPoints, longPayload, mayCallFirst } from "./key-experiments.ts";
import { type KeyedRoute, playWithKey, type Sent, unjudged } from "./key-play.ts";
import { gotAll, isDocumented, type KeyScenario } from "./key-scenario.ts";

/** Limits the breakpoints to try. Several may be needed, because a pause before the key is claimed causes no conflict. */
const HOLDS_MAX = 3;
/** The number of concurrent duplicates to send if the first request cannot be paused at a statement. */
const BURST = 4;
const REPLAY = "replay";
/** Default values for a forged internal header. They might make an idempotency middleware skip its checks. */
const FORGED_VALUES = ["true", "force"];

export const retry: KeyScenario = {
  id: "retry-after-answer",
  exercises: "once-completed-always-completed",
  isAlwaysShown: true,
  isPromised: () => true,
  play: (route) => retried(route, {}, [{}, {}]),
};

export const inFlight: KeyScenario = {
  id: "duplicates-against-slow-handler",
  exercises: "duplicates-get-a-promised-answer",
  isAlwaysShown: true,
  isPromised: ({ inFlight }) => isDocumented(inFlight.answers),
  families: ["duplicate-race"],
  play: (route) => meetInFlight(route, {}),
};

export const otherSpelling: KeyScenario = {
  id: "equal-spellings",
  exercises: "equal-requests-replay",
  isAlwaysShown: true,
  isPromised: ({ fingerprint }) => fingerprint === "canonical",
  async play(route) {
    const { request } = route.request;
    const text = bodyTextOf(request);
    if (!(parseJson(text) instanceof Object)) return { notChecked: "the request has no JSON body" };
    const body = Buffer.from(inLayout(text, { isReversed: true, indent: "  " }));
    const payload = { kind: "spelling", name: "reordered" } as const;
    const reordered = await retried(route, {}, [{ request: changed(request, { body }), payload }]);
    const decimal = withDecimalPoint(text);
    if (decimal === undefined)
      return shortly(reordered) === REPLAY ? reordered : { got: `fields in another order: ${shortly(reordered)}` };
    // A strictly typed service may refuse 10.0 in place of 10, so this result is reported but not judged.
    const other = await retried(unjudged(route), {}, [{ request: changed(request, { body: Buffer.from(decimal) }) }]);
    if ([reordered, other].every((one) => shortly(one) === REPLAY)) return reordered;
    return { got: `fields in another order: ${shortly(reordered)}; 10.0 instead of 10: ${shortly(other)}` };
  },
};

function shortly(seen: Seen): string {
  return "got" in seen ? seen.got.replace("the first response", REPLAY) : seen.notChecked;
}

export const longResponse: KeyScenario = {
  id: "long-answers",
  exercises: "once-completed-always-completed",
  isPromised: ({ replay }) => replay.body === "verbatim",
  async play(route) {
    const request = await longPayload(route);
    if (request === undefined) return { notChecked: "its response repeats no text that may be long" };
    return retried(route, { request }, [{ request }]);
  },
};

export const internalHeaders: KeyScenario = {
  id: "forged-internal-headers",
  exercises: "internal-markers-are-inert",
  isPromised: ({ internalHeaders }) => internalHeaders.length > 0,
  play(route, contract) {
    const { request } = route.request;
    const forged = contract.internalHeaders
      .flatMap((one) => (one.includes(":") ? one : FORGED_VALUES.map((value) => `${one}: ${value}`)))
      .map((one) => ({
        request: changed(request, { headers: [...headersOf(request), internalHeader(one)] }),
        forged: true,
      }));
    return retried(route, forged[0] ?? {}, [...forged, {}]);
  },
};

export const afterFailure: KeyScenario = {
  id: "failure-before-effect",
  exercises: "error-policy-is-kept",
  isAlwaysShown: true,
  injectsFault: true,
  isPromised: ({ stored }) => isDocumented(stored.failedBeforeEffect),
  async play(route) {
    const at = await effectPoint(route);
    if (at === undefined) return { notChecked: "no write before its response can be made to fail" };
    if (await mayCallFirst(route, at))
      return { notChecked: "its first effect is a call, which may have happened despite an error" };
    return playWithKey(route, async (play) => {
      const failed = await play.sendFailing(at);
      if (failed === undefined) return { notChecked: "the request did not reach the write that was to fail" };
      if (failed.reading === "success" || (failed.status > 0 && failed.status < 500))
        return { notChecked: `the request got ${describe(failed.outcome)} although its write failed` };
      return { got: await play.sendAndTell({}) };
    });
  },
};

/** Sends `other` while a first request with the same key is in flight, and describes the response to `other`. */
export async function meetInFlight(route: KeyedRoute, other: Sent): Promise<Seen> {
  let seen: Seen | undefined;
  for (const at of (await holdPoints(route)).slice(0, HOLDS_MAX)) {
    const got = await playWithKey(route, (play) => play.sendWhileHeld(at, other));
    if (got === undefined) continue;
    if (got.reading !== "success") return { got: describe(got.outcome) };
    if (got.hasWaited) return { got: "waits" };
    seen = { got: `${describe(got.outcome)} at once` };
  }
  if (seen !== undefined) return seen;
  const all = other.request ? [] : await playWithKey(route, (play) => play.sendAtOnce(BURST));
  const refused = all.filter(({ reading }) => reading !== "success");
  if (refused.length > 0) return gotAll(refused.map(({ outcome }) => describe(outcome)));
  return { notChecked: "none of its statements or calls can be held" };
}

/** Sends a first request and then each retry, and describes the responses to the retries. */
export function retried(route: KeyedRoute, first: Sent, retries: readonly Sent[]): Promise<Seen> {
  return playWithKey(route, async (play) => {
    const response = await play.send(first);
    const all: string[] = [];
    for (const one of retries) all.push(await play.sendAndTell(one, response));
    return gotAll(all);
  });
}
