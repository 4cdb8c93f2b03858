/** Repairs for calls to a payment provider. */

import { counted } from "../../../../core/counted.ts";
import { callsOf, chargeCountOf } from "../../../../model/run/calls-of.ts";
import { resultWordOf, siteOf } from "../../../../model/run/outbound.ts";
import { isRejected, name } from "../../../../model/run/responses.ts";
import { excerpt } from "../../../../model/target/operation.ts";
import { hasOvercomeDecline } from "../../../judge/evidence/calls/declines.ts";
import { finalThrottles } from "../../../judge/ledger/call-throttles.ts";
import { isBefore } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import { possibleExecutions } from "../proof.ts";
import type { Repair } from "../repair.ts";
import { changedUndeclaredKey, repeatedByJob } from "./calls.ts";
import { surviveDisconnect } from "./disconnect.ts";
import { hasLateCall } from "./work.ts";

export const askTheProvider: Repair = {
  id: "ask-the-provider",
  title: "ask the provider about the first call before you call again",
  code: "GET /charges?key=…",
  text: "A call without a clear response may have charged. Record the call before you make it. A retry that finds this record asks the provider, and charges only if nothing was charged.",
  recipe: { with: ["fault"] },
  explains: [surviveDisconnect],
  evidence(incident) {
    const { calls, faults } = incident;
    if (calls.length < 2 || !hasOneKey(incident) || faults.length === 0) return null;
    // The repair does not apply if the service did query the provider, or if the provider recognised and refused the
    // second call.
    if (hasAsked(incident) || calls.some(({ result }) => result === "mismatch")) return null;
    return {
      facts: [callsFact(incident), "All calls had the same provider key."],
      attempts: possibleExecutions(incident),
    };
  },
};

export const stableProviderKey: Repair = {
  id: "stable-provider-key",
  title: "use one key for each provider call, the same in every try",
  code: 'POST /charges   idempotency-key: caller + ":" + client’s key',
  text: "A provider recognises a repeated call only by its key. Derive that key from values that survive an error, a crash, and a cleanup. Stripe’s SDKs make up a new key for each call unless you pass one. If your provider ignores keys, ask it about the first call instead.",
  explains: [askTheProvider],
  evidence(incident) {
    const { calls } = incident;
    if (calls.length < 2) return changedUndeclaredKey(incident) ?? repeatedByJob(incident);
    if (hasOneKey(incident)) return null;
    const keys = excerpt(calls.map(({ key }) => key ?? "none").join(", "));
    return {
      facts: [callsFact(incident), `The calls had these provider keys: ${keys}.`],
      attempts: possibleExecutions(incident),
    };
  },
};

export const storeTheDecline: Repair = {
  id: "store-the-decline",
  title: "replay a decline as the final response",
  code: "update idempotency_keys set state = 'completed', status = 402 …",
  text: "The provider has decided. Send every retry the decline. A customer who tries another card sends a new key.",
  evidence(incident) {
    const { calls, history, first, attempts, violation } = incident;
    const retry = attempts.find((one) => isBefore(first, one));
    if (violation.harm === "twice" || calls.length < 2 || calls[0]?.result !== "declined") return null;
    if (retry === undefined || !isRejected(history, first)) return null;
    return {
      facts: [`${name(first)} was refused, and ${name(retry)} repeated it.`, callsFact(incident)],
      attempts: [first, retry],
    };
  },
};

export const redoAllAfterDecline: Repair = {
  id: "redo-all-after-decline",
  title: "after a declined call, replay the refusal or execute the whole operation again",
  code: "if (operation.status === 'rejected') return storedRefusal;   // before the call",
  text: "A provider need not store a refusal under its key, so the same call can succeed later. Either send every retry the refusal, without a call. Or let the retry repeat every write that the refused attempt took back or left out, such as a debit.",
  evidence(incident) {
    const { history, first, successes, violation } = incident;
    const [success] = successes;
    if (violation.harm !== "lost" || success === undefined || !isBefore(first, success)) return null;
    if (!hasOvercomeDecline(history, success.attempt.reference)) return null;
    return {
      facts: [`${name(first)} did not succeed, and its retry ${name(success)} did.`, callsFact(incident)],
      attempts: [first, success],
    };
  },
};

export const confirmOnlyCharges: Repair = {
  id: "confirm-only-charges",
  title: "report success only for a charge that the provider has confirmed",
  code: "GET /charges?key=…",
  text: "An error, a timeout, or an unknown charge is not a success. Keep the operation open until the provider names the charge.",
  evidence(incident) {
    const {
      calls,
      first,
      successes: [success],
      history,
    } = incident;
    if (success === undefined || calls.length === 0 || hasLateCall(incident)) return null;
    if (!history.calls.known || chargeCountOf(history, success.attempt.reference) > 0) return null;
    return {
      facts: [callsFact(incident), `${name(success)} reported success, and the provider has charged nothing.`],
      attempts: [first, success],
    };
  },
};

export const retryThrottledCall: Repair = {
  id: "retry-throttled-call",
  title: "treat a provider’s 429 or 503 as “not yet”, and not as a result",
  code: "if (status === 429 || status >= 500) throw retryLater(retryAfter);   // store nothing under the key",
  text: "The provider has not executed the call. Wait for its Retry-After and repeat that one call with the same key, or pass the refusal on and leave the operation open for the retry. Stripe’s 429 has the type invalid_request_error, so check the status before the type.",
  recipe: { with: ["fault"] },
  evidence({ history, last, witnesses, violation }) {
    const found = finalThrottles(history).find(({ use }) => use.reference === last.attempt.reference);
    if (found === undefined || violation.harm === "twice") return null;
    const refused = `${siteOf(found.call)} responded with ${found.call.throttled}, and did not execute the call.`;
    const ended = found.how === "job" ? `The job of ${name(last)} failed.` : `The client was left with ${name(last)}.`;
    return { facts: [refused, ended], attempts: witnesses };
  },
};

/** Whether the service made a new kind of read at the provider between two calls that took effect. */
function hasAsked({ history, last, calls }: Incident): boolean {
  const [one, again] = calls.filter(({ result }) => result === "executed");
  if (one === undefined || again === undefined) return false;
  // In a minimised trial, every read belongs to the operation, even if it has no marker.
  const traced = history.trace?.steps.flatMap((step) => (step.type === "call" ? step : [])) ?? [];
  const reads = [...callsOf(history, last.attempt.reference), ...traced].filter(
    ({ result, dependency }) => result === "read" && dependency === one.dependency,
  );
  const usual = reads.filter(({ at }) => at < one.at).map(siteOf);
  return reads.some((read) => read.at < again.at && !usual.includes(siteOf(read)));
}

function hasOneKey({ calls }: Incident): boolean {
  return calls.every(({ key }) => key !== null && key === calls[0]?.key);
}

function callsFact({ calls }: Incident): string {
  return `The provider got ${counted(calls.length, "call")} for the operation. Their results: ${excerpt(calls.map(resultWordOf).join(", "))}.`;
}
