/**
 * One operation as its client sees it. Each response says that the work happened, that it did not, or nothing definite.
 * The definite responses must agree with each other, and with the effects:
 *
 * 1. After a success, a retry gets that result, or the route's way to say "already done".
 * 2. A success names work that exists. After a final refusal, no work stays.
 * 3. A refusal becomes a success only if that attempt did the work.
 *
 * The service's own baselines cannot show these mistakes, because they share them.
 */

import type { ReadResponse, ResultField } from "../../../model/run/route-facts.ts";
import type { ViolationKind } from "../../../model/run/violation-kind.ts";
import type { Anomaly } from "../anomaly.ts";

interface OrderedResponse extends ReadResponse {
  /** The responses of the operation that had arrived when this attempt was sent. */
  readonly after: readonly ReadResponse[];
}

export interface ClientView {
  readonly attempts: readonly OrderedResponse[];
  /** The responses to a clean request and to its clean repeat. */
  readonly usual: readonly [first?: ReadResponse | undefined, repeat?: ReadResponse | undefined];
  readonly results: readonly ResultField[];
  /** Whether the client sent an idempotency key. Only a key promises the same result, whatever has happened since. */
  readonly hasKey: boolean;
  /** Whether no other request can have changed the operation's object. */
  readonly isAlone: boolean;
  /** Whether a fault or an expired lease may have made an attempt fail. */
  readonly isDisturbed: boolean;
  /** Whether the client retried for all of its patience, and got no definite response. */
  readonly isUnresolved: boolean;
  /** Whether the operation's work exists in the end. */
  readonly isDone: boolean;
  /** The work that stayed after a final refusal. */
  readonly stays?: { readonly words: string; readonly reservedIn?: string | undefined } | undefined;
}

/** These statuses are about the client's session or its rate, and say nothing about the operation. */
const OF_ACCESS = [401, 403, 419, 429];
/** Another request may have removed the object. */
const GONE = [404, 410];
const ACCEPTED = 202;
/** Matches the id at a position of a list. A later request may put another item there. */
const IN_LIST = /\/\d+\//;
/** Only the owner knows whether a later request may replace an id such as `last_entry_id`. */
const MAY_MOVE = /\/(last|latest|current)[^/]*$/i;
const SAME_RESULT = "the same result in each success";

/** Returns the first way in which the responses mislead the client, or null. */
export function misleadingResponseIn(view: ClientView): Anomaly | null {
  return (
    refusalWithWork(view) ??
    successAfterRefusal(view) ??
    refusalOfSuccess(view) ??
    otherResult(view) ??
    missingObject(view) ??
    endlessWait(view)
  );
}

function refusalWithWork({ attempts, usual: [, repeat], stays }: ClientView): Anomaly | null {
  const refusal = attempts.find(
    (one) => isFinalRefusal(one) && one.status !== repeat?.status && !one.after.some(isSuccess),
  );
  if (refusal === undefined || stays === undefined) return null;
  const actual = `the client got the final refusal ${refusal.status}, but ${stays.words}`;
  return {
    ...finding("effect-of-refused-request", actual, "a response that asks for a retry, or no effect"),
    reservedIn: stays.reservedIn,
  };
}

function successAfterRefusal({ attempts, isDone, hasKey }: ClientView): Anomaly | null {
  for (const { after, status, reading, wording } of isDone || !hasKey ? [] : attempts) {
    const refusal = after.find(isFinalRefusal);
    // A replay may show the failed object as it is now. The body of the refusal under a 200 has only lost its status.
    const showsFailure = attempts.some((one) => one.showsFailure && one.wording === wording);
    const isCurrentState = showsFailure && wording !== refusal?.wording;
    if (refusal && reading !== "unknown" && status < 300 && !isCurrentState)
      return finding(
        "other-status",
        `the client got ${refusal.status}, and its retry got ${status}, but the work was never done`,
        "the same refusal, or the work",
      );
  }
  return null;
}

function refusalOfSuccess(view: ClientView): Anomaly | null {
  const success = view.attempts.find(isSuccess);
  const refusal = success && view.isDone && view.attempts.find((one) => contradicts(one, success, view));
  if (!success || !refusal) return null;
  const who = refusal.after.some(isSuccess) ? "its retry" : "its duplicate";
  const got = refusal.status < 400 ? `a refusal inside a ${refusal.status}` : `the refusal ${refusal.status}`;
  return finding(
    "refused-after-success",
    `the work is done and the client got ${success.status}, but ${who} got ${got}`,
    "the first result",
  );
}

function contradicts(attempt: OrderedResponse, success: OrderedResponse, view: ClientView): boolean {
  const {
    usual: [, repeat],
    hasKey,
    isAlone,
    isDisturbed,
  } = view;
  const { reading, status, signal, ids = {}, after } = attempt;
  const saysDone = repeat?.reading !== "success" && status === repeat?.status;
  if (reading !== "refusal" || saysDone || signal === "conflict" || OF_ACCESS.includes(status)) return false;
  const isPlain = isAlone && !isDisturbed;
  if (!after.some(isSuccess)) {
    const isConcurrent = !success.after.some((one) => one.status === status);
    return hasKey && isPlain && isConcurrent && signal === "final";
  }
  if (status >= 400 && signal !== undefined) return isPlain || (hasKey && (isAlone || !GONE.includes(status)));
  // An error inside a 200 may stand for a server error, and a 200 with the object shows its current state.
  const hasLostObject = view.results.length > 0 && view.results.every(({ field }) => !(field in ids));
  return hasKey && !isDisturbed && hasLostObject && (status < 300 || isAlone);
}

function otherResult({ attempts, usual: [first, repeat], results, hasKey, isAlone }: ClientView): Anomaly | null {
  const [success, ...others] = attempts.filter(isSuccess);
  if (success === undefined) return null;
  // A job's 202 and its final result have different forms.
  const all = [success, ...others.filter(({ status }) => (status === ACCEPTED) === (success.status === ACCEPTED))];
  const hasResult = results.length > 0 || Object.keys(first?.amounts ?? {}).length > 0;
  const empty = hasKey && hasResult && all.find(({ isEmpty, status }) => isEmpty && status === first?.status);
  if (empty)
    return finding(
      "other-body",
      `the work is done, but the client got ${empty.status} with an empty body`,
      SAME_RESULT,
    );
  // A replay may be shorter, and may show the object's current state. So only the main id must outlast other requests.
  const replayed = results.map(({ field }) => field).filter((field) => field in (repeat?.ids ?? {}));
  const field = replayed.find((name, index) => {
    const values = all.map(({ ids }) => ids?.[name]);
    const isMain = index === 0 && !IN_LIST.test(name);
    return isMain
      ? (hasKey || isAlone) && new Set(values).size > 1
      : isAlone && new Set(values.filter(Boolean)).size > 1;
  });
  if (field === undefined) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    actual: `two successes for one key differ in ${field}`,
    expected: SAME_RESULT,
    ...(!isAlone && MAY_MOVE.test(field) && { field }),
  };
}

function missingObject({ attempts, results, isAlone }: ClientView): Anomaly | null {
  const attempt = attempts.find(({ unstored }) => unstored?.length);
  const result = results.find(({ field }) => attempt?.unstored?.includes(field));
  if (!isAlone || attempt === undefined || result === undefined) return null;
  const actual = `the client got ${attempt.status}, but its ${result.field} names no row of ${result.idIn}`;
  return finding("response-without-its-effect", actual, "the id of the stored row");
}

function endlessWait({ attempts, isUnresolved, isDone, hasKey }: ClientView): Anomaly | null {
  const last = attempts.at(-1);
  if (!isUnresolved || !isDone || !hasKey || !last?.after.some(isSuccess) || isSuccess(last)) return null;
  const actual = `the work is done, but each retry gets ${last.status}${last.signal === "wait" ? ' "in progress"' : ""}`;
  return finding("no-final-response", actual, "the first result, or a response that says that the work is done");
}

function isSuccess({ reading, status }: ReadResponse): boolean {
  return reading === "success" && status < 400;
}

function isFinalRefusal({ signal, status }: ReadResponse): boolean {
  return signal === "final" && !OF_ACCESS.includes(status);
}

function finding(kind: ViolationKind, actual: string, expected: string): Anomaly {
  return { kind, told: "success-and-refusal", work: "equal", actual, expected, isHeadline: true };
}
