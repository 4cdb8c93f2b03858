/** A service that downloads packages when it starts fails in an isolated stack. This says why. */
import { Failure } from "../../core/fail.ts";

const NO_NETWORK =
  /^replica \d+ was not ready|^(replica|the service) .*(ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|unreachable|name resolution|no such host|UnknownHost|not resolve)/is;
const HINT =
  "The stack cannot reach other machines. If it must install packages, and uses no store outside, set start.compose.outbound: true";

export function withIsolationHint(error: unknown): unknown {
  if (!(error instanceof Failure) || !NO_NETWORK.test(error.message) || error.message.includes(HINT)) return error;
  return new Failure(error.code, `${error.message}\n${HINT}`, { cause: error });
}
