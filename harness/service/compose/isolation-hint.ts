/** Adds a hint to the error of a service that cannot download packages because its stack is isolated. */
import { Failure } from "../../core/fail.ts";

/** Matches network errors in the service's output. */
const NO_NETWORK = /ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|unreachable|name resolution|no such host|UnknownHost|not resolve/i;
const HINT =
  "The compose stack cannot reach other machines. If it must install packages, and uses no database outside the stack, set start.compose.outbound: true";

/** Marks a failure that already has the hint. One failure ends all environments, and each would add the hint again. */
class HintedFailure extends Failure {}

export function withIsolationHint(error: unknown): unknown {
  if (!(error instanceof Failure) || error.service?.at !== "start") return error;
  const { code, message, service } = error;
  if (!(service.isLate || NO_NETWORK.test(message)) || error instanceof HintedFailure) return error;
  return new HintedFailure(code, `${message}\n${HINT}`, { cause: error, service });
}
