/** A service that downloads packages when it starts fails in an isolated stack. This says why. */
import { Failure } from "../../core/fail.ts";

/** In the output of the service. */
const NO_NETWORK = /ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|unreachable|name resolution|no such host|UnknownHost|not resolve/i;
const HINT =
  "The compose stack cannot reach other machines. If it must install packages, and uses no database outside the stack, set start.compose.outbound: true";

/** The failure of one environment also ends the others, and must get the hint only once. */
class HintedFailure extends Failure {}

export function withIsolationHint(error: unknown): unknown {
  if (!(error instanceof Failure) || error.service?.at !== "start") return error;
  const { code, message, service } = error;
  if (!(service.isLate || NO_NETWORK.test(message)) || error instanceof HintedFailure) return error;
  return new HintedFailure(code, `${message}\n${HINT}`, { cause: error, service });
}
