/**
 * Adds the calls to dependencies to what the processor did. The main call of an operation stands where a charge of the
 * processor would, so every invariant about charges applies to any dependency.
 */
import { grouped } from "../core/grouped.ts";
import type { Charge } from "../model/run/account.ts";
import type { RunFacts } from "../model/run/event.ts";
import type { Downstream, GroundTruth } from "../model/run/history.ts";
import { asCall, type Outbound, type OutboundCall, siteOf, standingCalls } from "../model/run/outbound.ts";

type Truth = GroundTruth<ReadonlyMap<string, Downstream>>;

const NOTHING: Downstream = { calls: [], charges: [] };

export function withOutbound(run: RunFacts, processor: Truth, outbound: Outbound | null): Truth {
  if (run.dependencies === undefined || (!processor.known && !processor.absent)) return processor;
  if (outbound === null) return { known: false, absent: false, reason: "the calls to dependencies were not recorded" };
  const value = new Map(processor.known ? processor.value : []);
  const uncertain = new Set(outbound.uncertain);
  for (const reference of uncertain) value.set(reference, { ...(value.get(reference) ?? NOTHING), isUncertain: true });
  for (const [reference, calls] of grouped(outbound.calls, ({ tie }) => tie?.reference)) {
    if (reference === undefined) continue;
    const before = value.get(reference) ?? NOTHING;
    const { charges, calls: asked, isUncertain } = mainCallsOf(run, outbound, calls);
    value.set(reference, {
      calls: [...before.calls, ...asked],
      charges: [...before.charges, ...charges],
      outbound: calls,
      isUncertain: uncertain.has(reference) || isUncertain === true,
    });
  }
  return { known: true, value };
}

function mainCallsOf({ endpoints }: RunFacts, { footprints }: Outbound, all: readonly OutboundCall[]): Downstream {
  const mainOf = ({ tie }: OutboundCall) => endpoints[tie?.endpoint ?? ""]?.mainCall;
  const isMain = (call: OutboundCall): boolean => {
    const main = mainOf(call);
    return main?.dependency === call.dependency && (main.route === call.route || call.result === "read");
  };
  const isUsual = (call: OutboundCall): boolean =>
    footprints[call.tie?.endpoint ?? ""]?.some((site) => siteOf(site) === siteOf(call)) ?? false;
  const isOptional = all.some((call) => mainOf(call)?.isRequired === false);
  // A decline decides an operation only if the call is required.
  const main = standingCalls(all, isUsual).filter(
    (call) => isMain(call) && !(isOptional && call.result === "declined"),
  );
  return {
    calls: main.map(asCall),
    charges: main.filter(({ result }) => result === "executed" || result === "declined").map(chargeOf),
    // What an unknown API does is not known: an unusual call may take the main one back, or report a decline.
    isUncertain:
      isOptional && all.some((call) => call.result === "declined" || (call.result === "executed" && !isUsual(call))),
  };
}

function chargeOf({ id = "", key, tie, amount: money = "", result }: OutboundCall): Charge {
  const [amount = "", currency = ""] = money.split(" ");
  const status = result === "declined" ? "declined" : "succeeded";
  return { id, key, reference: tie?.reference ?? "", amount, currency, status };
}
