/** The outcome of a request that got no whole response. */
import type { IndeterminateReason, Outcome } from "../model/target/operation.ts";

/** Before there is a connection, nothing can have been executed. */
export function outcomeOfError(error: NodeJS.ErrnoException, isConnected: boolean): Outcome {
  if (!isConnected) return { kind: "refused", reason: error.code || error.message };
  if (isMalformed(error)) return malformed(error);
  return { kind: "indeterminate", reason: lossOf(error) };
}

/** The response had begun. `error` is null when the connection closed without one. */
export function truncatedBy(error: NodeJS.ErrnoException | null): Outcome {
  if (error !== null && isMalformed(error)) return malformed(error);
  return { kind: "indeterminate", reason: "truncated" };
}

/** The codes of Node's HTTP parser begin like this. */
function isMalformed({ code }: NodeJS.ErrnoException): boolean {
  return code?.startsWith("HPE_") ?? false;
}

export function malformed({ message }: Error): Outcome {
  return { kind: "indeterminate", reason: "malformed", detail: message };
}

export function lossOf({ code, message }: NodeJS.ErrnoException): IndeterminateReason {
  // Node reports a connection that closed in the usual way with the code of a reset, too.
  if (code === "ECONNRESET" && message !== "socket hang up") return "reset";
  return code === "EPIPE" ? "reset" : "closed";
}
