/** The type of client invariants, and helpers for their violation messages. */
import type { Place } from "../../model/client/client.ts";
import type { ClientRequest } from "../../model/client/client-history.ts";
import type { Invariant, Proof, Violation } from "../../model/run/invariant.ts";
import type { Conduct } from "./operations.ts";

export interface ClientInvariant extends Invariant<Conduct> {
  /** Set if the invariant compares several scenarios, so that one scenario alone may not reproduce its violation. */
  readonly needsWholeRun?: true;
}

/** Builds a violation from the requests that prove it. It belongs to the scenario of the last request. */
export function shownBy(witnesses: readonly ClientRequest[], proof: Proof & { readonly repair: string }): Violation {
  return { ...proof, key: witnesses[0]?.key ?? null, attempts: witnesses.map(({ id }) => id) };
}

/** Describes the response or fault that the client got. The text follows "after" in a message. */
export function responseText({ disturbance, answer, status, retryAfterMs }: ClientRequest): string {
  if (disturbance?.startsWith("kill")) return "SIGKILL";
  if (disturbance === "reset") return "a reset connection";
  if (disturbance === "truncated") return "a truncated response";
  if (disturbance === "lost") return "a lost response";
  if (answer === "unanswered") return "no response in time";
  const wait = retryAfterMs === null ? "" : ` with Retry-After: ${retryAfterMs / 1000}`;
  return `${status}${answer === "conflict" ? " (in progress)" : ""}${wait}`;
}

/** Formats a location in a request as a client file writes it, such as `{ header: "Idempotency-Key" }`. */
export function placeText(place: Place): string {
  const parts = Object.entries(place).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return `{ ${parts.join(", ")} }`;
}

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}
