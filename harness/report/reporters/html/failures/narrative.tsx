/** Describes what the clients sent, what they got, and what the service stored. It never guesses the cause. */

import type { ComponentChildren } from "preact";
import type { InvariantId } from "../../../../model/run/invariant.ts";
import type { Excerpt, ExcerptRequest } from "../../../failures/excerpt.ts";
import { changedFields } from "../../../failures/request-difference.ts";
import type { ReportedViolation } from "../../../report.ts";
import { capitalized } from "../../capitalized.ts";
import { counted } from "../../counted.ts";
import { pluralOf, storedOf } from "../nouns.ts";
import { durationText, responseText } from "../words.ts";
import { callEnding } from "./call-words.ts";
import { nameOf, senderOf } from "./sender.tsx";

/**
 * Builds the closing sentence after the description of the requests. Null means that the violation's message is used.
 */
type Ending = ((violation: ReportedViolation, excerpt: Excerpt) => string | null) | null;

const ENDINGS: Readonly<Record<InvariantId, Ending>> = {
  "consumed-once": duplicated,
  "acknowledged-message-has-its-effect": lost,
  "poison-does-not-block": null,
  "same-fact-counts-once": null,
  "once-per-object": null,
  "each-item-once": null,
  "race-ends-as-sequence": null,
  "ends-as-clean-sequence": null,
  "any-order-same-state": null,
  "equal-times-same-state": null,
  "at-most-one-effect": duplicated,
  "totals-count-once": wrongTotal,
  "acknowledged-effect-exists": lost,
  "no-effect-without-acceptance": null,
  "refusal-is-true": null,
  "effect-matches-answer": null,
  "one-downstream-operation": called,
  "no-blind-reexecution": called,
  "failure-is-refunded": null,
  "atomic-record-and-effect": null,
  "replay-is-identical": null,
  "replay-is-marked": null,
  "no-replay-across-mismatch": ({ harm }) => (harm === undefined ? null : "One payload got the response to the other"),
  "equal-requests-replay": null,
  "every-outcome-field-is-fingerprinted": null,
  "scopes-are-isolated": null,
  "distinct-keys-stay-distinct": null,
  "missing-key-is-rejected": null,
  "malformed-key-is-rejected": null,
  "internal-markers-are-inert": null,
  "conflict-only-while-in-flight": null,
  "conflict-invites-retry": null,
  "duplicates-get-a-promised-answer": null,
  "original-survives-rejection": null,
  "error-policy-is-kept": null,
  "once-completed-always-completed": null,
  "every-key-resolves": ({ kind }) =>
    kind === "endless-job" || kind === "lock-outlasts-lease" || kind === "key-outlasts-lease"
      ? null
      : "The retrying client still had no final response",
  "single-takeover": null,
  "zombie-is-fenced": null,
  "duplicates-cause-no-server-error": null,
  "unrelated-keys-are-unaffected": null,
  "service-recovers": null,
  "retention-is-kept": null,
  "owner-rules-hold": null,
};

export function narrativeOf(violation: ReportedViolation, excerpt: Excerpt): ComponentChildren | null {
  const ending = ENDINGS[violation.invariant as InvariantId]?.(violation, excerpt);
  const [first, ...others] = excerpt.requests;
  if (!ending || first === undefined) return null;
  const later = others.map((one) => {
    const when = durationText(one.invokedAt - first.invokedAt);
    return `${one.label} came ${when} after ${first.label} with ${differenceOf(first, one, excerpt)}, and got ${responseText(one)}. `;
  });
  return (
    <>
      {senderOf(first, excerpt)} {first.isInvalid && "invalid "}
      {nameOf(first)} ({first.label}) got {responseText(first)}. {later.join("")}
      <strong>{ending}</strong>.
    </>
  );
}

function differenceOf(
  first: ExcerptRequest,
  other: ExcerptRequest,
  { isMessage, hasOtherCredential }: Excerpt,
): string {
  const key = isMessage ? "message id" : "key";
  if (other.key !== first.key) return `another ${key}`;
  const same = `the same ${key}`;
  if (other.caller !== first.caller) return `${same}, from ${capitalized(other.caller)}`;
  if (other.path !== first.path) return `${same}, to ${other.path}`;
  if (other.fingerprint === first.fingerprint) return hasOtherCredential ? `${same} but another access token` : same;
  const [field, ...more] = changedFields(first, other) ?? [];
  const isShort = field !== undefined && more.length === 0 && !/^[[{]/.test(field.to);
  return isShort ? `${same} but the ${field.name} ${field.to} instead of ${field.from}` : `${same} but another payload`;
}

function duplicated(_: ReportedViolation, excerpt: Excerpt): string | null {
  const { effectCount, requests, more, otherTable = "the stored data" } = excerpt;
  if (effectCount < 2) return null;
  return `After ${counted(requests.length + more, "request")}, there are ${effectCount} ${pluralOf(storedOf(excerpt))} in ${otherTable}`;
}

function lost({ kind }: ReportedViolation, excerpt: Excerpt): string {
  const [thing, { effectCount }] = [storedOf(excerpt), excerpt];
  if (kind === "missing-charge") return "The provider has no charge for it";
  if (kind === "missing-call") return "A required call to a dependency never took effect";
  return `The service stored ${effectCount === 0 ? `no ${thing} for it` : `only ${effectCount} ${effectCount === 1 ? thing : pluralOf(thing)}`}`;
}

function wrongTotal(violation: ReportedViolation): string | null {
  const { what, found, due } = violation.measure ?? {};
  return what === undefined ? null : `At the end, ${what} is ${found} instead of ${due}`;
}

function called(_: ReportedViolation, { calls, charges, route }: Excerpt): string | null {
  if (route !== undefined) return callEnding(route);
  const made = calls?.filter(({ kind }) => kind === "charge").length ?? 0;
  const paid = charges?.filter(({ columns }) => columns["status"] !== "declined").length ?? 0;
  return `The provider got ${counted(made, "call")} and made ${counted(paid, "charge")}`;
}
