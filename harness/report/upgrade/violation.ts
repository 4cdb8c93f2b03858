/** Derives the fields that a violation of format 1 may lack from its sentences. The patterns never change. */

import type { ViolationKind } from "../../model/run/violation-kind.ts";
import type { ReportedViolation } from "../report.ts";

/**
 * Recognises the violation kinds that headlines and repairs depend on. `text` is tested against the message and
 * `actual`, and the first match wins.
 */
const KINDS: readonly (readonly [invariant: RegExp, text: RegExp, kind: ViolationKind])[] = [
  [/^acknowledged-/, /(processor|provider)[^\n]*$/, "missing-charge"],
  [/^acknowledged-/, /./, "missing-effect"],
  [/^(at-most-one-effect|consumed-once)$/, /./, "extra-effect"],
  [/^no-effect-without-acceptance$/, /failed job/, "effect-of-failed-job"],
  [/^no-effect-without-acceptance$/, /./, "effect-of-refused-request"],
  [/^atomic-record-and-effect$/, /completed record and no effect/, "record-without-effect"],
  [/^atomic-record-and-effect$/, /./, "effect-without-record"],
  [/^duplicates-cause-no-server-error$/, /\n0 /, "timeout"],
  [/^duplicates-cause-no-server-error$/, /./, "server-error"],
  [/^every-key-resolves$/, /led to the job/, "endless-job"],
  [/^every-key-resolves$/, /blocked other sessions.*outlasts the lease/, "lock-outlasts-lease"],
  [/^every-key-resolves$/, /outlasts the lease/, "key-outlasts-lease"],
  [/^replay-is-identical$/, /differ in the job/, "other-job"],
  [/^replay-is-identical$/, /differ in the header .*\nno such/, "missing-header"],
  [/^replay-is-identical$/, /differ in the header/, "other-header"],
];

/** The invariants whose `expected` and `actual` have the form `what: value`. */
const MEASURES =
  /^(totals-count-once|same-fact-counts-once|any-order-same-state|once-per-object|each-item-once|race-ends-as-sequence)$/;
const SITE =
  /^the (?:number of (?:rows in|rows deleted from|rows changed in|changes to|updates of its row in)|change to) ([\w$./:]+): /;

/** For a report without a summary. In the others, a violation without `kind` has none. */
export function withKind(violation: ReportedViolation): ReportedViolation {
  const { invariant, message, actual } = violation;
  const [, , kind] = KINDS.find(([id, text]) => id.test(invariant) && text.test(`${message}\n${actual}`)) ?? [];
  const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
  return { ...(kind && { kind }), ...(header && { header }), ...violation };
}

export function withMeasure(violation: ReportedViolation): ReportedViolation {
  const { invariant, expected, actual, measure } = violation;
  const at = expected.lastIndexOf(": ");
  if (!MEASURES.test(invariant) || at < 0) return violation;
  const site = SITE.exec(expected)?.[1];
  const amounts = invariant === "totals-count-once" && { found: actual.slice(at + 2), due: expected.slice(at + 2) };
  const what = amounts ? expected.slice(0, at) : expected.replace(/: .*/s, "");
  return { ...violation, measure: { what, ...(site && { site }), ...amounts, ...measure } };
}
