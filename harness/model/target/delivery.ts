/**
 * Webhooks that a target receives. Senders deliver them at least once, so a delivery is an operation whose key is the id of
 * its message.
 */
import type { Attempt } from "./operation.ts";

/** Any 2xx acknowledges a webhook. */
export const ACKNOWLEDGED: readonly number[] = [200, 201, 202, 203, 204, 205, 206, 207, 208, 226];

/** Whether the attempt is a poison message, which no receiver can ever process. */
export function isPoison({ attempt: { payload, condition } }: { readonly attempt: Attempt }): boolean {
  return payload.kind === "invalid" && condition === "fails";
}

/** Whether the attempt delivers an event that the target file lists only for another endpoint. */
export function isForOtherEndpoint({ payload }: Attempt): boolean {
  return payload.kind === "invalid" && payload.eventOf !== undefined;
}
