/**
 * Step 4 of the judge: rates each difference as a note, a question to the user, or a failure. The first matching rule
 * decides. No rule tolerates a difference because of a table's name, unless roles/ has classified the table as a log.
 * `npm run docs` copies the rules into the manual.
 */

import type { StateDifference } from "../../model/run/state-changes.ts";
import { isListedIn } from "./differences.ts";
import { isCallOfPausedOwner, isSecondCharge, mayMoveMoney } from "./keyless-calls.ts";
import { meaningOfOrder } from "./other-order.ts";
import { hasSuccess } from "./right-ends.ts";
import { hasCopiedSession, isInstaller } from "./roles/accounts.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { isFailedTry, looksLikeFailedTry } from "./roles/failed-tries.ts";
import { likenessOf } from "./roles/likeness.ts";
import { hasClearQuantity, mayHaveQuantity } from "./roles/quantities.ts";
import { isCounted, promisesOnce, type Role, roleOf } from "./roles/roles.ts";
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

/** The input of a policy rule: one difference, with its trial, its baseline, and the role of its table. */
export interface Case extends Comparison {
  readonly difference: StateDifference;
  /** Whether any request in the trial must take effect only once. */
  readonly isOnce: boolean;
  readonly role: Role | undefined;
  readonly likeness: string | undefined;
}

export const POLICY: readonly Rule<Case>[] = [
  {
    id: "independent-events",
    level: "note",
    when: "Two events do the same kind of work and come in the other order. Neither is lost, undone, or booked twice",
    because: "the events are independent, so the first one may win",
    applies: (context) => meaningOfOrder(context) === "independent",
  },
  {
    id: "sometimes",
    level: "note",
    when: "A write is missing, and `tables.sometimes` names it",
    because: "`tables.sometimes` allows that",
    applies: ({ group, difference }) =>
      difference.side === "missing" && isListedIn(group.rules.sometimes ?? [], difference),
  },
  {
    id: "counted",
    level: "failure",
    when: "`tables.count` names it",
    applies: ({ group, difference }) => isCounted(group, difference),
  },
  {
    id: "other-order",
    level: "note",
    when: "An event comes late, and no request is lost, undone, or booked twice",
    because: "another order of the requests may rightly do that",
    applies: (context) => meaningOfOrder(context) === "plausible",
  },
  {
    id: "lost-event",
    level: "question",
    when: "In another order, an acknowledged event leaves out a part of its work, or an amount is booked once more",
    because: "another order of the requests may rightly do that",
    applies: (context) => meaningOfOrder(context) === "doubtful",
  },
  {
    id: "paused-before-call",
    level: "note",
    when: "The owner of a lease is paused before a call to a provider without keys, and makes it after its successor. The cell is a limit, and gets no tick",
    because: "only a provider key can prevent that",
    applies: isCallOfPausedOwner,
  },
  {
    id: "retry-mark",
    level: "note",
    when: "The new row of a key or a job counts its tries, from 0 or 1, or has the text or the time of an error",
    because: "the row notes its own tries",
    applies: isMarkOfRetry,
  },
  {
    id: "key-record",
    level: "note",
    when: "A record of keys differs, and one more repeat of the request is safe",
    because: "it is a record of keys, and a repeat is still safe",
    applies: (context) => isOfKeyRecord(context) && wasRepeated(context),
  },
  {
    id: "cache",
    level: "note",
    when: "It is a cache",
    because: "it is a cache",
    applies: ({ role }) => role?.kind === "cache",
  },
  {
    id: "lock",
    level: "note",
    when: "A fault leaves a row that expires, where a clean play leaves none, or a late repeat renews its claim",
    because: "it is a lock that expires",
    applies: isLeftLock,
  },
  {
    id: "request-log",
    level: "note",
    when: "It is a request log",
    because: "even a refused request writes it",
    applies: ({ role }) => role?.kind === "request-log",
  },
  {
    id: "log",
    level: "note",
    when: 'It is a log, has no quantity, and no request of the trial promises "once"',
    because: "it counts as a log",
    applies: ({ role }) => role?.kind === "log",
  },
  {
    id: "failed-try",
    level: "note",
    when: "A try has left a further row with a value such as `failed`, which no clean row has. A row with an amount needs a failed call that its client was told about, or that value as its status after a fault or a refused rival",
    because: "the row records a try that failed",
    applies: isFailedTry,
  },
  {
    id: "reversed",
    level: "note",
    when: "A request had no success, the further rows add up to zero, and all else is right",
    because: "the try that failed was booked and reversed",
    applies: (context) => (!isCall(context) || runsAgain(context)) && isReversed(context, isRecord(context)),
  },
  {
    id: "reversed-call",
    level: "question",
    when: "The same for a call, on a route that promises nothing and whose repeat is safe",
    because: "its booking was reversed, but the call was made",
    applies: (context) => isCall(context) && !promisesOnce(context.group) && isReversed(context, isRecord(context)),
  },
  {
    id: "second-charge",
    level: "failure",
    when: "A fault repeats a payment with an amount at a dependency with `ignoresKeys`, and the file has no `atMostOnce`",
    applies: isSecondCharge,
  },
  {
    id: "call-with-amount",
    level: "question",
    when: "The next rule would excuse a payment, or a call with an amount for which the file has no `atMostOnce`",
    because: "the dependency takes no key, and the call may move money",
    applies: mayMoveMoney,
  },
  {
    id: "call-without-key",
    level: "note",
    when: "A fault repeats a call to SMTP or to a dependency with `ignoresKeys`, or loses one with `atMostOnce`",
    because: "the dependency takes no key",
    applies: (context) => mayBeLostOrRepeated(context) === (context.difference.side === "extra" ? "repeat" : "lose"),
  },
  {
    id: "lost-call",
    level: "question",
    when: "A fault loses a call that it may only repeat",
    because: "it may be sent on a best-effort basis",
    applies: (context) => context.difference.side === "missing" && mayBeLostOrRepeated(context) !== undefined,
  },
  {
    id: "healed",
    level: "note",
    when: "A later webhook or scheduled run of the journey repairs it",
    because: "a later request repairs it",
    applies: ({ trial }) => trial.end.healedBy !== undefined,
  },
  {
    id: "priced-try",
    level: "question",
    when: "A further row has an amount and a value such as `failed`, in its status or after a fault, and `failed-try` does not apply",
    because: "the row may record a try that had no effect",
    applies: looksLikeFailedTry,
  },
  {
    id: "unclear-call",
    level: "question",
    when: "An extra call may be a verification or a notice of an error",
    applies: (context) => isCall(context) && context.likeness !== undefined,
  },
  {
    id: "installer",
    level: "question",
    when: "The route is named as an installer, makes an account, and refuses its repeat",
    because: "it runs only once, on an empty database",
    applies: isInstaller,
  },
  {
    id: "copied-session",
    level: "question",
    when: "In a history of an earlier release, two sign-ups both succeed, and one after another the second gets 401, 403, or 419",
    because: "only the copied session causes the refusal",
    applies: hasCopiedSession,
  },
  {
    id: "key-unproved",
    level: "question",
    when: "A record of keys differs, and no repeat could be tried",
    because: "it is a record of keys, and no repeat was tried",
    applies: isOfKeyRecord,
  },
  {
    id: "older-snapshot",
    level: "note",
    when: 'It looks like a record, has no quantity, no request promises "once", and the snapshot has no `logs` line',
    applies: (context) => isOlder(context) && isLikeHarmlessRecord(context),
  },
  {
    id: "quantity",
    level: "failure",
    when: "It looks like a record, but a number that moves by more than one is wrong, or a row with a quantity is there twice although a repeat adds none",
    applies: (context) => context.likeness !== undefined && isWrongQuantity(context),
  },
  {
    id: "may-be-record",
    level: "question",
    when: "It looks like a record",
    applies: ({ likeness }) => likeness !== undefined,
  },
  { id: "effect", level: "failure", when: "Any other difference", applies: () => true },
];

/** The rules whose cases were only notes in earlier releases. Old histories therefore have no rerun that confirms them. */
export const FORMER_NOTES = ["key-unproved", "quantity", "may-be-record", "lost-event", "priced-try"];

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

function caseOf(difference: StateDifference, comparison: Comparison): Case {
  const { group, trial } = comparison;
  const isOnce = promisesOnce(group) || trial.sent.some((member) => member in group.facts.onceBy);
  const likeness = doubtAboutCall(group, difference) ?? likenessOf(difference, comparison);
  return { ...comparison, difference, isOnce, role: roleOf(group, difference, isOnce), likeness };
}

/**
 * Returns a predicate for bookkeeping differences, such as log rows.
 * Other rules judge those, so the check for a reversed booking ignores them.
 */
function isRecord(comparison: Comparison): (difference: StateDifference) => boolean {
  return (difference) => {
    const context = caseOf(difference, comparison);
    const isGuessed = context.likeness !== undefined && !hasClearQuantity(context.group, difference);
    const recordsTry = isMarkOfRetry(context) || isFailedTry(context);
    return context.role !== undefined || isGuessed || recordsTry;
  };
}

/**
 * Whether the difference is in an idempotency-key table, and is not a second row for one key.
 * In a race for a limit, the refused request may store its own key too.
 */
function isOfKeyRecord({ role, difference: { side, change }, clean, trial }: Case): boolean {
  const rowsIn = ({ end }: typeof trial): number => end.changes.filter(({ place }) => place === change.place).length;
  const keys = trial.end.identity?.family === "limit" ? new Set(trial.sent).size : 1;
  return role?.kind === "keys" && (side !== "extra" || rowsIn(clean) === 0 || rowsIn(trial) <= keys);
}

/**
 * Whether the request was sent again at the end of the trial. Failed retries count.
 * Earlier releases did so after every fault, without recording it.
 */
function wasRepeated({ group, trial }: Case): boolean {
  const hasUnmarkedRepeat = group.facts.evidence === undefined && trial.fault !== undefined;
  return trial.end.repeat !== undefined || !hasSuccess(trial) || hasUnmarkedRepeat;
}

function isLikeHarmlessRecord({ likeness, isOnce, group, difference }: Case): boolean {
  return likeness !== undefined && !isOnce && !mayHaveQuantity(group, difference);
}

function isOlder({ group: { facts } }: Case): boolean {
  return facts.evidence === undefined || (facts.snapshot !== undefined && facts.snapshot.logs === undefined);
}

function isCall({ difference }: Case): boolean {
  return difference.change.kind === "call";
}

/**
 * Whether the route promises no idempotency and executes every repeat.
 * The user gets a separate question about such routes.
 */
function runsAgain({ group }: Case): boolean {
  return !promisesOnce(group) && group.facts.repeat?.effect === "runs-again";
}
