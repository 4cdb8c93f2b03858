/**
 * Step 4 of the judge: rates each difference as a note, a question to the user, or a failure. The first matching rule
 * decides. No rule tolerates a difference because of a table's name, unless roles/ has classified the table as a log.
 * `npm run docs` copies the rules into the manual.
 */

import type { StateDifference } from "../../model/run/state-changes.ts";
import { mayUndoPayment } from "./client/refused-work.ts";
import { fallbackIn } from "./fallbacks.ts";
import { isCallInDoubt, isCallOfPausedOwner, isSecondCharge } from "./keyless-calls.ts";
import { meaningOfOrder } from "./other-order.ts";
import {
  type Case,
  caseOf,
  isCall,
  isLikeHarmlessRecord,
  isOfKeyRecord,
  isRecord,
  isSometimesMissing,
  listsNoLogs,
  runsAgain,
  wasRepeated,
} from "./policy-case.ts";
import { isOfEndedJob } from "./queue-rows.ts";
import { hasCopiedSession, isInstaller } from "./roles/accounts.ts";
import { isFailedTry, looksLikeFailedTry } from "./roles/failed-tries.ts";
import { isCounted, promisesOnce } from "./roles/roles.ts";
import { skippedNumberIn } from "./roles/skipped-number.ts";
import { mayBeEndedTry } from "./roles/stranded-status.ts";
import { isLeftLock, isMarkOfRetry, isReversed, isWrongQuantity, mayBeLostOrRepeated } from "./signs.ts";
import type { Comparison } from "./violation.ts";

export type Level = "note" | "question" | "failure";

export interface Rule<Case> {
  readonly id: string;
  readonly level: Level;
  /** The rule's condition in words, as the manual prints it. */
  readonly when: string;
  /** The explanation that the report prints beside a note or a question. */
  readonly because?: string;
  applies(context: Case): boolean;
}

export interface Weight {
  readonly level: Level;
  readonly rule: string;
  /** Explains why the difference is not a failure. */
  readonly because?: string | undefined;
}

export const POLICY: readonly Rule<Case>[] = [
  {
    id: "independent-events",
    level: "note",
    when: "Two events of the same kind arrive in reverse order, and neither is lost, undone, or applied twice",
    because: "the events are independent, so the first one may win",
    applies: (context) => meaningOfOrder(context) === "independent",
  },
  {
    id: "sometimes",
    level: "note",
    when: "A write is missing, and `tables.sometimes` names it. Or the service falls back after a failed call that is `optional`",
    because: "the target file allows that",
    applies: (context) => isSometimesMissing(context) || fallbackIn(context) === "optional",
  },
  {
    id: "counted",
    level: "failure",
    when: "`tables.count` names the data that differs",
    applies: ({ group, difference }) => isCounted(group, difference),
  },
  {
    id: "other-order",
    level: "note",
    when: "An event arrives late, and no request is lost, undone, or applied twice",
    because: "another order of the requests may rightly do that",
    applies: (context) => meaningOfOrder(context) === "plausible",
  },
  {
    id: "lost-event",
    level: "question",
    when: "After events are reordered, an acknowledged event has done only part of its work, or an amount is applied again",
    because: "another order of the requests may rightly do that",
    applies: (context) => meaningOfOrder(context) === "doubtful",
  },
  {
    id: "paused-before-call",
    level: "note",
    when: "A stalled request and the retry that took over its lease both call a provider without idempotency keys",
    because: "only a provider key can prevent that",
    applies: isCallOfPausedOwner,
  },
  {
    id: "retry-mark",
    level: "note",
    when: "The row of a key or a job differs only in its count of attempts, its version, or its last error. An audit row about that row may differ too. So may the row of an ended job in a queue, if no work is missing",
    because: "the row records tries, and is not the work",
    applies: (context) => isMarkOfRetry(context) || isOfEndedJob(context),
  },
  {
    id: "key-record",
    level: "note",
    when: "The stored record of an idempotency key differs, but another repeat of the request does no harm",
    because: "it is a record of keys, and a repeat is still safe",
    applies: (context) => isOfKeyRecord(context) && wasRepeated(context),
  },
  {
    id: "cache",
    level: "note",
    when: "The data is a cache",
    because: "it is a cache",
    applies: ({ role }) => role?.kind === "cache",
  },
  {
    id: "lock",
    level: "note",
    when: "A fault leaves behind a lock that will expire, or a late repeat renews such a lock",
    because: "it is a lock that expires",
    applies: isLeftLock,
  },
  {
    id: "request-log",
    level: "note",
    when: "The table logs every request, even a refused one or a repeat that skips its work",
    because: "even a refused request writes it",
    applies: ({ role }) => role?.kind === "request-log",
  },
  {
    id: "log",
    level: "note",
    when: 'The table is a log without a quantity, and no request of the trial promises "once". Its name is not enough if the service reads the table, or if a race doubles its row. In a table that the service reads, a status that only a kill leaves is not excused',
    because: "it counts as a log",
    applies: ({ role }) => role?.kind === "log",
  },
  {
    id: "failed-try",
    level: "note",
    when: "An extra row has a value such as `failed`, and the trial shows an attempt that really failed, or that skipped its work",
    because: "the row records a try that failed",
    applies: isFailedTry,
  },
  {
    id: "reversed",
    level: "note",
    when: "A request failed, and its extra rows add up to zero, as a debit and its reversal do",
    because: "the failed try was applied and then reversed",
    applies: (context) => (!isCall(context) || runsAgain(context)) && isReversed(context, isRecord(context)),
  },
  {
    id: "reversed-call",
    level: "question",
    when: 'A failed request reversed its rows but has called a provider, on a route that does not promise "once". Or it has made a call that may undo its payment',
    because: "the request was reversed, but the call was made",
    applies: (context) =>
      mayUndoPayment(context.group, context.trial, context.difference) ||
      (isCall(context) && !promisesOnce(context.group) && isReversed(context, isRecord(context))),
  },
  {
    id: "second-charge",
    level: "failure",
    when: "After a fault, the service repeats a payment at a mock that has `ignoresKeys` and no `atMostOnce`",
    applies: isSecondCharge,
  },
  {
    id: "keyless-call",
    level: "question",
    when: "After a fault, the service repeats or loses a call without a key, and the target file does not say whether it may. The mock is only a guess, the call may move money, the fault did not leave it in doubt, or it may be repeated but not lost",
    because: "the dependency takes no key",
    applies: isCallInDoubt,
  },
  {
    id: "call-without-key",
    level: "note",
    when: "After a fault, the service repeats a mail, or a message to a mock with `ignoresKeys`, whose outcome it could not learn or record. With `atMostOnce: true`, it may lose the call instead",
    because: "the dependency takes no key",
    applies: (context) => mayBeLostOrRepeated(context) === (context.difference.side === "extra" ? "repeat" : "lose"),
  },
  {
    id: "healed",
    level: "note",
    when: "A later webhook or scheduled task of the journey repairs the difference",
    because: "a later request repairs it",
    applies: ({ trial }) => trial.end.healedBy !== undefined,
  },
  {
    id: "fallback",
    level: "question",
    when: "A call fails, and the request succeeds with another result that loses and doubles no amount",
    because: "it may be an intended fallback",
    applies: (context) => fallbackIn(context) === "open",
  },
  {
    id: "skipped-number",
    level: "question",
    when: "A counter that numbers new rows has skipped a number, and no two rows have the same one",
    because: "the counter may skip numbers",
    applies: (context) => skippedNumberIn(context) !== undefined,
  },
  {
    id: "installer",
    level: "question",
    when: "The route looks like a one-time installer: it creates an account, and refuses a repeat",
    because: "it runs only once, on an empty database",
    applies: isInstaller,
  },
  {
    id: "copied-session",
    level: "question",
    when: "Two concurrent sign-ups with one session both succeed. This rule applies only if the second one had a copy of the first one's session",
    because: "only the copied session causes the refusal",
    applies: hasCopiedSession,
  },
  {
    id: "key-unproved",
    level: "question",
    when: "The stored record of an idempotency key differs, and Idemproof could not try another repeat",
    because: "it is a record of keys, and no repeat was tried",
    applies: isOfKeyRecord,
  },
  {
    id: "no-logs-line",
    level: "note",
    when: 'The snapshot has no `logs` line, the data looks like bookkeeping without a quantity, and no request promises "once"',
    applies: (context) => listsNoLogs(context) && !isCall(context) && isLikeHarmlessRecord(context),
  },
  {
    id: "may-be-record",
    level: "question",
    when: "The data looks like bookkeeping, and has no wrong quantity. Or an extra row seems to record a failed attempt, as with a status that only a fault leaves. Or an extra call may only verify something or report an error",
    applies: (context) =>
      looksLikeFailedTry(context) ||
      mayBeEndedTry(context) ||
      (context.likeness !== undefined && !isWrongQuantity(context)),
  },
  { id: "effect", level: "failure", when: "The rows or calls differ in any other way", applies: () => true },
];

/** Whether the difference is in data that looks like a record of requests, of keys, or of events. */
export function mayBeBookkeeping({ rule, because }: Weight): boolean {
  const lookedLikeRecord = rule === "effect" && because !== undefined;
  return lookedLikeRecord || ["key-unproved", "may-be-record", "lost-event"].includes(rule);
}

/** The rules that ask the user about a whole route, and not about one table. */
export const OF_WHOLE_ROUTE = ["installer", "copied-session"];

export function weightOf(difference: StateDifference, comparison: Comparison): Weight {
  const context = caseOf(difference, comparison);
  const { level, rule, because = context.likeness } = decided(POLICY, context);
  return { level, rule, because };
}

export function decided<Context>(rules: readonly Rule<Context>[], context: Context): Weight {
  const rule = rules.find((one) => one.applies(context));
  if (rule === undefined) throw new Error("the last rule of a policy must always apply");
  return { level: rule.level, rule: rule.id, because: rule.because };
}
