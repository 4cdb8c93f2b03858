/**
 * A request may fail by design after its charge, such as a booking that is sold out. The customer must then get exactly
 * one refund.
 */
import { counted } from "../../../core/counted.ts";
import { weighed } from "../../../model/judging/harm.ts";
import type { History } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { dependencyLine, keyLines, siteOf } from "../../../model/run/outbound.ts";
import { names } from "../../../model/run/responses.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import { isCompensated } from "../evidence/effects/reference-use.ts";
import { HOW_TO_TIE } from "../ledger/call-questions.ts";
import {
  type OddRefund,
  oddRefunds,
  type RefundAccount,
  type RefundState,
  refundAccounts,
} from "../ledger/call-refunds.ts";

export const failureIsRefunded = {
  id: "failure-is-refunded",
  level: "must",
  statement: "If a request fails by design after its charge, the charge is refunded exactly once",

  check(history: History) {
    const nothing = "no request failed by design after a charge";
    if (!history.operations.some(isCompensated)) return verdictOf(0, [], nothing);
    if (!history.calls.known) return withoutGroundTruth(history.calls);
    const inState = (...states: RefundState[]) => refundAccounts(history).filter((one) => states.includes(one.state));
    const violations = [
      ...inState("never").map((one) => never(history, one)),
      ...inState("twice").map(twice),
      ...oddRefunds(history).map(odd),
    ];
    const [open] = inState("untied", "unfinished");
    if (violations.length === 0 && open !== undefined) return { result: "inconclusive", reason: whyOpen(open) };
    return verdictOf(inState("even", "never", "twice", "unavoidable").length, violations, nothing);
  },
} as const satisfies Invariant;

/** Notes for the report: which call counts as the refund, and what a pass does not prove. */
export function refundNotes(history: History): readonly string[] {
  const notes = refundAccounts(history).flatMap(({ state, calls, undoing: { charge, undo } }) => {
    const { honoured, ignored } = keyLines(charge.dependency);
    const hasKeys = calls.some(({ undeclaredKey }) => undeclaredKey !== undefined);
    const forbidden = hasKeys ? ignored : dependencyLine(charge.dependency, "atMostOnce: true");
    if (state !== "unavoidable")
      return undo ? `for a request that fails by design, ${siteOf(undo)} must take back ${siteOf(charge)}, once` : [];
    return `a charge or a refund was repeated after its response was lost, which only a key can prevent. If ${charge.dependency} honours one, add ${honoured}. To forbid the repeat, add ${forbidden}`;
  });
  return [...new Set(notes)];
}

function never(
  history: History,
  { operation, undoing: { charge, undo }, charges, undos, due }: RefundAccount,
): Violation {
  const { reference, attempts } = operation;
  const job = attempts.map((one) => jobOf(history, one)).find((one) => one !== undefined);
  const end = job ? `Its job ended as ${job.ending}` : `Its client was left with ${names(attempts.slice(-1))}`;
  const often = charges.length > 1 ? ` ${charges.length} times` : "";
  const rest = undos.length === 0 ? "never refunded" : `got only ${counted(undos.length, "refund")}`;
  const seconds = Math.round((history.outbound?.compensation?.waitedMs ?? 0) / 1000);
  return violation(attempts, {
    ...weighed("never-refunded"),
    count: { noun: "refund", found: undos.length, due },
    message: `${reference} was charged${often} by ${siteOf(charge)} and ${rest}. ${end}, and no refund came within ${seconds} s`,
    expected: undo ? `${counted(due, "call")} to ${siteOf(undo)}` : "a call that takes the charge back",
    actual: counted(undos.length, "refund"),
    ...(history.run.comesBackMs === undefined && {
      permit: "work: { comesBackMs: <the delay after which the service makes the refund> }",
    }),
  });
}

function twice({ operation: { reference, attempts }, undoing, charges, undos, due }: RefundAccount): Violation {
  const often = undos.length === 2 ? "twice" : counted(undos.length, "time");
  return violation(attempts, {
    ...weighed("refunded-twice"),
    count: { noun: "refund", found: undos.length, due },
    message: `${reference} was refunded ${often} by ${siteOf(undos[0] ?? undoing.charge)} for ${counted(charges.length, "charge")}, after ${counted(attempts.length, "attempt")}`,
    expected: counted(due, "refund"),
    actual: counted(undos.length, "refund"),
  });
}

function odd({ account: { operation, undoing, undos }, found, usual }: OddRefund): Violation {
  return violation(operation.attempts, {
    ...weighed("wrong-amount"),
    message: `${operation.reference} got back ${found} by ${siteOf(undos[0] ?? undoing.charge)}, and equal requests with an equal charge got back ${usual}`,
    expected: usual,
    actual: found,
  });
}

function whyOpen({ state, operation: { reference, attempts }, undoing: { charge } }: RefundAccount): string {
  if (state === "untied")
    return `some calls to ${charge.dependency} could not be matched to an operation. ${HOW_TO_TIE}`;
  return `${reference} is charged and not yet refunded, and its work may still come back (${names(attempts.slice(-1))}). Shorten its lease for the test, and give it as contract.leaseMs or work.comesBackMs`;
}
