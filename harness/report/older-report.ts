/**
 * Gives the report of an earlier release the fields that views decide by. Those reports have only sentences, so this
 * file matches the sentences that they wrote. No other code does.
 */
import type { ViolationKind } from "../model/run/violation-kind.ts";
import { type Seen, summaryOf } from "./make-summary.ts";
import type { Report, ReportedViolation } from "./report.ts";

export function upToDate(report: Report): Report {
  if (report.summary !== undefined || report.starts !== undefined) return report;
  const invariants = report.invariants.map((one) => ({ ...one, violations: one.violations.map(withKind) }));
  const whole = { ...report, ending: endingOf(report), invariants };
  return { ...whole, summary: summaryOf(whole, { found: foundIn(whole) }) };
}

/** Releases word this reason differently, and `--known` compares reasons. */
export function reasonIdentity(reason: string): string {
  return /^every operation (was answered alike|got the same response)/.test(reason) ? "equal responses" : reason;
}

/** The kinds that a headline or a repair depends on. The first match with the message and `actual` counts. */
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

function withKind(violation: ReportedViolation): ReportedViolation {
  const { invariant, message, actual } = violation;
  const [, , kind] = KINDS.find(([id, text]) => id.test(invariant) && text.test(`${message}\n${actual}`)) ?? [];
  const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
  return { ...(kind && { kind }), ...(header && { header }), ...violation };
}

const ENDINGS = [
  [/^the run was interrupted/, "interrupted"],
  [/^the target was lost/, "target-lost"],
  [/^the run failed/, "failed"],
  [/^the history ends before/, "cut"],
] as const;

function endingOf({ reasons }: Report): NonNullable<Report["ending"]> {
  return ENDINGS.find(([pattern]) => reasons.some((reason) => pattern.test(reason)))?.[1] ?? "done";
}

/** The first release names no harms, so these invariants stand for them. */
const HARMS: Readonly<Record<string, "twice" | "lost">> = {
  "at-most-one-effect": "twice",
  "acknowledged-effect-exists": "lost",
};

function foundIn({ invariants, limits = [] }: Report): Seen["found"] {
  return [
    ...invariants.flatMap(({ id, level, violations }) =>
      violations.map(({ scenario, harm = HARMS[id] }) => ({
        scenario,
        violation: { harm },
        state: level === "must" ? ("broken" as const) : ("advice" as const),
      })),
    ),
    ...limits.map(({ scenario, harm }) => ({ scenario, violation: { harm }, state: "limit" as const })),
  ];
}
