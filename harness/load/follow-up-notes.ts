/**
 * Checks and report notes about a load's follow-up messages, which are Stripe's webhook events and the related requests
 * of groups.
 */
import { counted } from "../core/counted.ts";
import { Failure } from "../core/fail.ts";
import { webhooksOf } from "../model/target/target-dependencies.ts";
import { countText } from "./report/load-words.ts";
import type { RunningLoad } from "./shapes/running-load.ts";
import type { FollowUpSender } from "./traffic/follow-up-sender.ts";
import type { OperationMix } from "./traffic/operation-mix.ts";
import { RETURN_PAGE } from "./traffic/stripe-follow-ups.ts";

/**
 * Throws a `not-ready` failure if the service refused the sample follow-up messages, because the load would not test
 * their handlers. Call this after the calibration.
 */
export function checkAccepted({ target, operations }: OperationMix, { accepted, unwanted }: FollowUpSender): void {
  const members = operations.flatMap(({ group }) => group?.members ?? []);
  const isEvent = (name: string): boolean => name !== RETURN_PAGE && !members.includes(name);
  const fail = (text: string): never => {
    throw new Failure("not-ready", `${target.file.name}: ${text}`);
  };
  for (const [name, got] of unwanted) {
    if (operations.some(({ group }) => group?.target.file.deliveries?.[name]))
      fail(`the member ${name} got ${got} for each clean object, expected a success`);
    if (isEvent(name) && ![...accepted].some(isEvent))
      fail(
        `the service accepted none of Stripe's events: ${name} got ${got}. Check \`route\` and \`secret\` in \`webhook\`. If it refuses types that it does not handle, list the others in \`webhook.events\``,
      );
  }
}

/**
 * Reports events that the service never acknowledged, or returns null. A real sender would retry for days, so their
 * writes may still come.
 */
export function unacknowledgedGap({ counts, lastRefusal }: FollowUpSender): string | null {
  if (lastRefusal === null) return null;
  return `the service never acknowledged ${counted(counts.unacknowledged, "event")} of operations that it had accepted: the last ${lastRefusal}`;
}

export async function followUpNotes({ measured, stage, followUps }: RunningLoad): Promise<readonly string[]> {
  const { counts, accepted, unwanted } = followUps.sender;
  const hasWebhook = webhooksOf(measured.target.file).length > 0;
  // Ignores a failed mock thread, which has already ended the load with its own message.
  const left = hasWebhook ? await stage.running.dependencies?.thread?.ask("unclaimed", null).catch(() => null) : null;
  const notes = [
    counts.sent > 0 &&
      `${counted(counts.sent, "message")} followed the requests (${countText(counts.twice)} twice at once, ${countText(counts.resent)} again after a failure): ${[...accepted].join(", ")}`,
    hasWebhook && counts.sent === 0 && "Stripe sent no event, because the operations of this load caused none",
    hasWebhook &&
      "a load sends Stripe's events in their order and after the response. It sends no expiry, renewal, or cancellation: `idemproof run` does",
    ...[...unwanted].map(([name, got]) => `${name} got ${got} in each sample, so the load did not test what it does`),
    left &&
      left.events + left.payments > 0 &&
      `${counted(left.events, "event")} of Stripe and ${counted(left.payments, "payment")} were left out. Their calls came after the response, or have no marker, key, or id of an operation that succeeded`,
  ];
  return [...measured.notes, ...notes.filter((note) => typeof note === "string")];
}
