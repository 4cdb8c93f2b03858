/** The first thing that a reader sees: what went wrong, in the words of the service. */
import type { ReportedViolation } from "../../report.ts";
import type { Story } from "../../story.ts";
import { changedFields, wasInterrupted } from "./clues.ts";
import { jobDefectOf } from "./job-defects.ts";

const PAID = /charge|payment|refund|transfer|payout|deposit/;

/** The verb that people use for this thing. */
export function madeOf(thing: string): string {
  return PAID.test(thing) ? "made" : thing === "operation" ? "carried out" : "created";
}

/** An order is charged. A charge or a refund is made. */
function chargedOf(thing: string): string {
  return PAID.test(thing) ? "made" : "charged";
}

function timesOf(count: number): string {
  return count === 2 ? "twice" : `${count} times`;
}

/** `order`: the word for what one request creates. */
const HEADLINES: Readonly<Record<string, (order: string) => string>> = {
  "acknowledged-effect-exists": (order) => `A confirmed ${order} does not exist`,
  "no-effect-without-acceptance": (order) => `A refused ${order} was ${madeOf(order)} all the same`,
  "effect-matches-answer": (order) => `An answer does not match the ${order} in the database`,
  "acknowledged-message-has-its-effect": (order) => `A confirmed ${order} does not exist`,
  "poison-does-not-block": () => "One bad message holds up the others",
  "one-downstream-operation": (order) => `One ${order} can be ${chargedOf(order)} twice`,
  "no-blind-reexecution": (order) => `One ${order} can be ${chargedOf(order)} twice`,
  "replay-is-marked": () => "Clients cannot tell a replay from a first answer",
  "equal-requests-replay": () => "A retry was not recognised, because it was written differently",
  "every-outcome-field-is-fingerprinted": (order) => `A changed ${order} was taken for a retry`,
  "scopes-are-isolated": () => "One customer got the answer of another",
  "distinct-keys-stay-distinct": () => "Two different keys were taken for one",
  "missing-key-is-rejected": () => "A request without a key was not refused as promised",
  "malformed-key-is-rejected": () => "A malformed key was not refused as promised",
  "internal-markers-are-inert": () => "A client can switch the key layer with a header",
  "conflict-only-while-in-flight": () => "Clients are told to wait for work that has ended",
  "conflict-invites-retry": () => "Clients are not told how long to wait",
  "duplicates-get-a-promised-answer": () => "A duplicate got an answer that was not promised",
  "original-survives-rejection": () => "A refused request overwrote the answer to the first one",
  "error-policy-is-kept": () => "After an error, the key is not treated as promised",
  "once-completed-always-completed": (order) => `A retry no longer gets the answer of its ${order}`,
  "every-key-resolves": (order) => `One ${order} can never be finished`,
  "single-takeover": () => "Two requests took over one key",
  "zombie-is-fenced": () => "A request finished after it had lost its key",
  "duplicates-cause-no-server-error": () => "A repeated request got a server error",
  "unrelated-keys-are-unaffected": (order) => `One stuck ${order} holds up the others`,
  "retention-is-kept": () => "A key was not kept as long as promised",
};

export function headlineOf(violation: ReportedViolation, story: Story | null): string {
  const thing = story?.thing ?? "operation";
  return (
    jobDefectOf(violation)?.headline ??
    special(violation, story, thing) ??
    HEADLINES[violation.invariant]?.(thing) ??
    violation.message
  );
}

/** Null: the promise alone says what went wrong. */
function special(violation: ReportedViolation, story: Story | null, thing: string): string | null {
  const { invariant, harm, message, expected, actual } = violation;
  const [first, second] = story?.requests ?? [];
  const isOtherRequest = first !== undefined && second !== undefined && first.body !== second.body;
  switch (invariant) {
    case "at-most-one-effect":
      if (isOtherRequest) return `One key was accepted for two different ${pluralOf(thing)}`;
      return `One ${thing} was ${madeOf(thing)} ${timesOf(Math.max(story?.effects?.length ?? 0, 2))}`;
    case "consumed-once":
      return `One ${thing} was recorded ${timesOf(Math.max(story?.effects?.length ?? 0, 2))}`;
    case "totals-count-once":
      return harm === "lost"
        ? `One ${thing} was not counted`
        : `One ${thing} was counted ${countedText(expected, actual)}`;
    case "acknowledged-effect-exists":
      if (first?.caller !== second?.caller && second !== undefined) return `One customer got the ${thing} of another`;
      return isOtherRequest && story?.likeness === null && (first.answer.status ?? 500) < 300
        ? `A different ${thing} got the answer to the first one`
        : null;
    case "one-downstream-operation":
    case "no-blind-reexecution":
      return ofProcessor(story, thing);
    case "no-replay-across-mismatch":
      if (harm === undefined && /was a success/.test(message))
        return `A used key was accepted for a different ${thing}`;
      if (harm === undefined) return "A used key with another request was not refused as promised";
      return `${changeOf(story, thing)} was taken for a retry`;
    case "replay-is-identical":
      return otherAnswer(violation, story);
    case "atomic-record-and-effect":
      if (/completed record and no effect/.test(message)) return `A key is completed, but its ${thing} does not exist`;
      return `${withArticle(thing)} exists, but its key was not ${/no record/.test(message) ? "stored" : "completed"}`;
    case "every-key-resolves":
      if (story === null || (first?.answer.status ?? 500) >= 300) return null;
      return wasInterrupted(story) ? `A stopped request blocks its ${thing}` : `A retry cannot learn of its ${thing}`;
    case "duplicates-cause-no-server-error":
      return first?.isInvalid ? "Equal invalid requests got a server error" : null;
    default:
      return null;
  }
}

/** `receipts: 5` instead of `receipts: 1` is 5 times. */
function countedText(expected: string, actual: string): string {
  const [wanted, found] = [expected, actual].map((text) => Number(text.split(": ")[1]));
  return wanted === 1 && Number.isInteger(found) ? timesOf(found ?? 2) : "more than once";
}

function ofProcessor(story: Story | null, thing: string): string | null {
  const charges = story?.charges ?? [];
  const paid = charges.filter(({ columns }) => columns["status"] !== "declined").length;
  if (paid > 1) return `One ${thing} was ${chargedOf(thing)} ${timesOf(paid)}`;
  if (charges.length > paid) return `A declined ${thing} was tried again`;
  const calls = story?.calls?.filter(({ kind }) => kind === "charge").length ?? 0;
  return calls > 1 ? `The processor was called ${timesOf(calls)} for one ${thing}` : null;
}

function changeOf(story: Story | null, thing: string): string {
  const [first, second] = story?.requests ?? [];
  const changed = first === undefined || second === undefined ? null : changedFields(first, second);
  const [field] = changed ?? [];
  return changed?.length === 1 && field !== undefined ? `Another ${field.name}` : `A different ${thing}`;
}

function otherAnswer({ message, actual }: ReportedViolation, story: Story | null): string {
  const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
  if (header !== undefined) return `A retry got ${/^no such/.test(actual) ? "no" : "another"} ${header} header`;
  return story !== null && isCut(story) ? "A retry got only a part of the answer" : "A retry got a different answer";
}

/** The second answer is the beginning of the first one. */
export function isCut({ requests: [first, second] }: Story): boolean {
  if (first === undefined || second === undefined || second.answer.body === "") return false;
  return second.answer.bytes < first.answer.bytes && first.answer.body.startsWith(second.answer.body);
}

function withArticle(thing: string): string {
  return `${/^[aeio]/.test(thing) ? "An" : "A"} ${thing}`;
}

export function pluralOf(thing: string): string {
  if (/[^aeiou]y$/.test(thing)) return `${thing.slice(0, -1)}ies`;
  return /(s|x|ch|sh)$/.test(thing) ? `${thing}es` : `${thing}s`;
}
