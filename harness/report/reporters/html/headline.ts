/** The first thing that a reader sees. A headline says what was observed, and never why it happened. */

import { blockedText } from "../../../core/span-text.ts";
import type { InvariantId } from "../../../model/run/invariant.ts";
import type { Excerpt } from "../../failures/excerpt.ts";
import { changedFields } from "../../failures/request-difference.ts";
import type { ReportedViolation } from "../../report.ts";
import { routeHeadline } from "../../reported-route.ts";
import { keylessWords } from "../failures/keyless-words.ts";
import { callHeadline } from "./failures/call-words.ts";
import { chargedOf, madeOf, pluralOf, timesOf } from "./nouns.ts";

/** Null means that the headline comes from the trial's symptom. */
type Headline = string | null | ((violation: ReportedViolation, excerpt: Excerpt) => string);

const HEADLINES: Readonly<Record<InvariantId, Headline>> = {
  "consumed-once": (_, { effectCount }) => `One message took effect ${oftenOf(effectCount)}`,
  "acknowledged-message-has-its-effect": lost,
  "poison-does-not-block": "One bad message holds up the others",
  "same-fact-counts-once": ({ harm }) =>
    harm === "twice" ? "Messages about one fact took effect twice" : "Together, messages did less than each does alone",
  "any-order-same-state": ({ harm }) =>
    harm === "twice" ? "Events about one object took effect twice" : "Events about one object left a wrong state",
  "equal-times-same-state": "Events with equal timestamps left a wrong state",
  "once-per-object": null,
  "each-item-once": null,
  "race-ends-as-sequence": null,
  "ends-as-clean-sequence": null,
  "at-most-one-effect": duplicated,
  "totals-count-once": wrongTotal,
  "acknowledged-effect-exists": lost,
  "no-effect-without-acceptance": ({ kind }) =>
    kind === "effect-of-failed-job" ? "A failed job took effect" : "A refused request took effect",
  "refusal-is-true": ({ harm, kind }) =>
    kind === "throttled-for-good"
      ? "A provider said to wait, and the request failed for good"
      : harm === "fails-for-good"
        ? "After a failure, the retry of a valid request was refused"
        : "A request was refused although its operation took effect",
  "effect-matches-answer": (_, { thing }) => `A response does not match the stored ${thing}`,
  "one-downstream-operation": ofProvider,
  "no-blind-reexecution": ofProvider,
  "failure-is-refunded": ({ kind }) =>
    kind === "refunded-twice"
      ? "A failed request was refunded twice"
      : kind === "wrong-amount"
        ? "A failed request got back another amount than equal requests"
        : "A failed request was charged and never refunded",
  "atomic-record-and-effect": ({ kind }, { thing }) =>
    kind === "record-without-effect"
      ? `A key was completed while its ${thing} did not exist`
      : `One ${thing} existed without a completed key`,
  "replay-is-identical": otherResponse,
  "replay-is-marked": "The replay marker is missing or misplaced",
  "no-replay-across-mismatch": ({ harm }, excerpt) =>
    harm === undefined
      ? "A used key with another payload was not refused as promised"
      : harm === "fails-for-good"
        ? "A used key with another payload always gets a server error"
        : `${changeOf(excerpt)} was treated as a retry`,
  "equal-requests-replay": "A retry that is serialized differently did not get the first response",
  "every-outcome-field-is-fingerprinted": (_, { thing }) => `A changed ${thing} with a used key was not refused`,
  "scopes-are-isolated": otherScope,
  "distinct-keys-stay-distinct": ({ harm }, { requests }) => {
    if (harm !== undefined) return "A response names the operation of another key";
    return (requests.at(-1)?.answer.status ?? 0) >= 400
      ? "A request with a new key was refused"
      : "A new key got a response that is meant for a used one";
  },
  "missing-key-is-rejected": "A request without a key was not refused as promised",
  "malformed-key-is-rejected": "A malformed key was not refused as promised",
  "internal-markers-are-inert": "A first request with internal headers got an unexpected response",
  "conflict-only-while-in-flight": "A client got a conflict when no duplicate should have held its key",
  "conflict-invites-retry": "A conflict had no usable Retry-After",
  "duplicates-get-a-promised-answer": "A duplicate got a response that was not promised",
  "original-survives-rejection": "After a refused request, a retry no longer got the first response",
  "error-policy-is-kept": "After an error, the key is not treated as promised",
  "once-completed-always-completed": "A retry of a completed request got a different response",
  "every-key-resolves": unresolved,
  "single-takeover": "After a request stalled, its key got more than one result",
  "zombie-is-fenced": "A stalled request finished differently after its retry had succeeded",
  "duplicates-cause-no-server-error": ({ kind }) =>
    kind === "timeout" ? "A request got no response" : "A request got a server error",
  "unrelated-keys-are-unaffected": "A request failed during a fault elsewhere",
  "service-recovers": "New operations still fail after a fault has ended",
  "retention-is-kept": "A key did not follow the promised retention",
  "owner-rules-hold": "A rule of the target file was broken",
};

export function headlineOf(violation: ReportedViolation, excerpt: Excerpt | null): string {
  if (violation.route) return routeHeadline(violation.route);
  if (violation.isOfJourney)
    return `${violation.operation}: ${headlineOf({ ...violation, isOfJourney: undefined }, excerpt)}`;
  if (violation.rule !== undefined) return `The rule ${violation.rule.name} was broken`;
  const headline =
    HEADLINES[violation.invariant as InvariantId] ?? keylessWords(violation)?.headline ?? violation.message;
  if (typeof headline === "string") return headline;
  return excerpt === null ? violation.message : headline(violation, excerpt);
}

function oftenOf(count: number): string {
  return count > 1 ? timesOf(count) : "more than once";
}

function wrongTotal(violation: ReportedViolation, { thing, isMessage }: Excerpt): string {
  const subject = isMessage ? "message" : thing;
  const place = violation.measure?.site ?? "a total";
  return violation.harm === "lost"
    ? `A confirmed ${subject} lacks a change to ${place}`
    : `One ${subject} changed ${place} too often`;
}

function duplicated(_: ReportedViolation, { thing, effectCount, requests, otherTable, isMessage }: Excerpt): string {
  const accepted = requests.filter(({ answer }) => (answer.status ?? 500) < 300);
  if (new Set(accepted.map(({ fingerprint }) => fingerprint)).size > 1)
    return `One key was accepted for two different ${pluralOf(thing)}`;
  if (isMessage) return `One message took effect ${oftenOf(effectCount)}`;
  const hasRows = otherTable === undefined && effectCount > 1;
  return `One ${thing} ${hasRows ? `was ${madeOf(thing)}` : "took effect"} ${oftenOf(effectCount)}`;
}

function unresolved({ kind, durationMs }: ReportedViolation, { thing, requests }: Excerpt): string {
  if (kind === "endless-job") return "An accepted job did not end in time";
  if (kind === "lock-outlasts-lease" || kind === "key-outlasts-lease")
    return "A frozen request blocked others for longer than the lease";
  if (kind === "claim-outlasts-client") return `The retries of one ${thing} are ${blockedText(durationMs)}`;
  const status = requests.at(-1)?.answer.status;
  return `The retries of one ${thing} got no final response${status ? `: the last one got ${status}` : ""}`;
}

function lost({ kind }: ReportedViolation, excerpt: Excerpt): string {
  const thing = excerpt.isMessage ? "message" : excerpt.thing;
  if (kind === "missing-charge") return `A confirmed ${thing} was never charged`;
  if (kind === "missing-call") return `A confirmed ${thing} lacks a required call`;
  const isStored = !excerpt.isMessage && thing !== "operation" && excerpt.otherTable === undefined;
  return `A confirmed ${thing} ${isStored && excerpt.effectCount === 0 ? "does not exist" : "lacks its effect"}`;
}

function ofProvider(_: ReportedViolation, { thing, charges, calls, route }: Excerpt): string {
  if (route !== undefined) return callHeadline(route, thing);
  const paid = charges?.filter(({ columns }) => columns["status"] !== "declined").length ?? 0;
  if (paid > 1) return `One ${thing} was ${chargedOf(thing)} ${timesOf(paid)}`;
  const made = calls?.filter(({ kind }) => kind === "charge") ?? [];
  if (made.length < 2)
    return made[0]?.key === null
      ? "The provider was called without a key"
      : `The calls to the provider for one ${thing} were wrong`;
  if (made[0]?.result === "declined") return `A declined ${thing} was tried again`;
  return `The provider was called ${timesOf(made.length)} for one ${thing}`;
}

function otherScope({ harm }: ReportedViolation, { requests }: Excerpt): string {
  const scope = new Set(requests.map(({ caller }) => caller)).size > 1 ? "user" : "URL";
  if (harm === "fails-for-good") return `Each request fails with a key that another ${scope} had used`;
  return harm === undefined
    ? `A key that another ${scope} had used was not treated as promised`
    : `A request got the response for another ${scope}`;
}

function changeOf({ requests: [first, second], thing }: Excerpt): string {
  const [field, ...others] = (first && second && changedFields(first, second)) ?? [];
  return field !== undefined && others.length === 0 ? `Another ${field.name}` : `A different ${thing}`;
}

function otherResponse({ kind, header }: ReportedViolation, excerpt: Excerpt): string {
  if (kind === "other-job") return "A retry was sent to a second job";
  const [first, second] = excerpt.requests.map(({ answer }) => answer);
  if (kind === "other-status" && (first?.status ?? 0) >= 400) return "The retry of a refused request got a success";
  if (kind === "other-body" && second?.body === "") return "A retry got an empty response";
  if (header !== undefined) return `A retry got ${kind === "missing-header" ? "no" : "another"} ${header} header`;
  return isCut(excerpt) ? "A retry got only a part of the response" : "A retry got a different response";
}

/** Whether the second response is a truncated copy of the first. */
export function isCut({ requests: [first, second] }: Excerpt): boolean {
  if (first === undefined || second === undefined || second.answer.body === "") return false;
  return second.answer.bytes < first.answer.bytes && first.answer.body.startsWith(second.answer.body);
}
