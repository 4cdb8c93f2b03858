/** Builds advice for a fault-free request that failed after a mock refused one of its outgoing calls. */
import { hostLine, routeLine, siteOf, unmodelledText } from "../../../model/run/outbound.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../stage.ts";

/** Returns null if no call was refused. */
export function refusedCallAdvice({ running, secrets }: Stage): string | null {
  const { calls = [], refusedHosts = [] } = running.dependencies?.log ?? {};
  const call = calls.findLast(({ result }) => result === "undeclared" || result === "mismatch");
  const [host] = refusedHosts;
  if (call?.result === "mismatch")
    return redacted(`${siteOf(call)} was refused: its provider key ${call.key} was used for another request`, secrets);
  const parameter = call?.made.parameter;
  if (call !== undefined && parameter !== undefined) {
    const line = routeLine({ ...call, parameter });
    return redacted(
      `${unmodelledText(call, parameter)}. If the parameter does not matter here, add \`${line}\``,
      secrets,
    );
  }
  if (call !== undefined)
    return redacted(`the undeclared call ${siteOf(call)} was refused, so add \`${routeLine(call)}\``, secrets);
  if (host === undefined) return null;
  return redacted(`a call to the undeclared host ${host} was refused, so add \`${hostLine(host)}\``, secrets);
}
