/** Classifies the error of a request that got no complete response. */
import type { IndeterminateReason, Outcome } from "../../model/target/operation.ts";

/** An error before the connection is open counts as `refused`, because the request cannot have been executed. */
export function outcomeOfError(error: NodeJS.ErrnoException, isConnected: boolean): Outcome {
  if (!isConnected) return { kind: "refused", reason: error.code || error.message };
  if (isMalformed(error)) return malformed(error);
  return { kind: "indeterminate", reason: lossOf(error) };
}

/**
 * Returns the outcome of a response that began but did not finish. `error` is null if the connection closed without an
 * error.
 */
export function truncatedBy(error: NodeJS.ErrnoException | null): Outcome {
  if (error !== null && isMalformed(error)) return malformed(error);
  return { kind: "indeterminate", reason: "truncated" };
}

/** The error codes of Node's HTTP parser begin with `HPE_`. */
function isMalformed({ code }: NodeJS.ErrnoException): boolean {
  return code?.startsWith("HPE_") ?? false;
}

export function malformed({ message }: Error): Outcome {
  return { kind: "indeterminate", reason: "malformed", detail: message };
}

export function lossOf({ code, message }: NodeJS.ErrnoException): IndeterminateReason {
  // Node also uses ECONNRESET for a normal close, with the message "socket hang up".
  if (code === "ECONNRESET" && message !== "socket hang up") return "reset";
  return code === "EPIPE" ? "reset" : "closed";
}
