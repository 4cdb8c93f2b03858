/** Guesses the purpose of a route without an idempotency key from the words in its path. */
import { operationName } from "./sample.ts";

const VERB =
  /^(pay|send|confirm|refund|cancel|capture|redeem|claim|approve|accept|reject|decline|submit|complete|finish|finali[sz]e|checkout|ship|fulfill?|dispatch|deliver|publish|activate|settle|charge|payout|release|close|void|issue|sign|place|execute)$/;
/** Collections that usually get one entry for each object, mapped to the object's state afterwards. */
const STATES: Readonly<Record<string, string>> = {
  payment: "paid",
  charge: "paid",
  payout: "paid",
  refund: "refunded",
  capture: "captured",
  confirmation: "confirmed",
  redemption: "redeemed",
  cancellation: "cancelled",
  approval: "approved",
};
const LOGIN = /(log-?in|sign[-_]?in|token|sessions?|auth(enticate)?|jwt\/create)\/?$/i;
const SCHEDULE = /\b(crons?|scheduler|daily|nightly|hourly|weekly|monthly)\b/i;
/**
 * Words that suggest a scheduled run, unless the route takes a body. With a body, it more likely starts a single job.
 */
const BATCH = /\b(scheduled|sweep|tick|due|overdue|run|process)\b|\b(jobs?|tasks?|internal)\/\w/i;

/** Whether the path ends in an action verb, as in `/invoices/{id}/pay`, `/send-reply`, or `/orders/{id}/mark-paid`. */
export function isAction(path: string): boolean {
  const [first = "", second] = operationName(path).split("-");
  return VERB.test(first) || (first === "mark" && second !== undefined);
}

/** Returns `paid` for `/payments`, and undefined if the path names no collection of `STATES`. */
export function stateAfter(path: string): string | undefined {
  return new Map(Object.entries(STATES)).get(operationName(path).replace(/s$/, ""));
}

/** For GraphQL, `name` is the name of the mutation. */
export function isLoginPath(path: string, name = path.replace(/\?.*/, "")): boolean {
  return LOGIN.test(name) && !/checkout|pay/i.test(path.replace(/\?.*/, ""));
}

export function looksScheduled(path: string, takesBody = false): boolean {
  const words = path.replace(/\?.*/, "").replaceAll("_", "-");
  return !words.includes("{") && (SCHEDULE.test(words) || (!takesBody && BATCH.test(words)));
}

export function segmentsOf(path: string): readonly string[] {
  return path.replace(/\?.*/, "").split("/").filter(Boolean);
}

/** Whether `path` matches `route`. The path may have an extra prefix, and any value for a `{parameter}`. */
export function endsWithRoute(path: string, route: string): boolean {
  const sent = segmentsOf(path).toReversed();
  const own = segmentsOf(route).toReversed();
  return own.length <= sent.length && own.every((part, index) => part === sent[index] || part.includes("{"));
}
