/** The calls of a fault-free operation, from samples that were sent alone. */
import { grouped } from "../../core/grouped.ts";
import type { Dependencies } from "../../environment/dependencies/dependencies.ts";
import { type SettledCall, settledCalls } from "../../environment/dependencies/settled-calls.ts";
import { type CallSite, siteOf } from "../../model/run/outbound.ts";

/** `samples` are markers. Calls of their `setup` count only where they may come after the operation has begun. */
export function footprintOf({ log, plans }: Dependencies, samples: readonly string[]): readonly CallSite[] {
  const writes = settledCalls(log, plans.awaited).filter(
    ({ call, tie }) => call.noun !== null && call.result !== "undeclared" && samples.includes(referenceOf(tie)),
  );
  // In the order of the operation, even if its setup calls the same route.
  const inOrder = writes.toSorted((one, other) => Number(one.tie?.owner.isSetup) - Number(other.tie?.owner.isSetup));
  const undone = new Set(writes.flatMap(({ call }) => call.made.undoes ?? []));
  return [...grouped(inOrder, ({ call }) => siteOf(call))].flatMap(([site, all]) => {
    const isAwaited = !plans.isLate(site) && all.every(({ call }) => call.isAwaited);
    const own = isAwaited ? all.filter(({ tie }) => !tie?.owner.isSetup) : all;
    const [first] = own;
    if (first === undefined) return [];
    const { dependency, route, noun } = first.call;
    const effects = own.filter(({ call }) => call.result === "executed");
    const callsOf = (sample: string) => effects.filter(({ tie }) => referenceOf(tie) === sample);
    const count = Math.max(...samples.map((one) => callsOf(one).length));
    // A background job may make one call for the setup, and an identical one for the operation.
    const ofSetup = (sample: string): number =>
      Number(!isAwaited && (log.owners.byReference.get(sample) ?? []).some(({ isSetup }) => isSetup));
    const distinct = Math.max(...samples.map((one) => distinctAmong(callsOf(one), undone) + ofSetup(one)));
    const repeats = count - distinct;
    const isNamed = own.every(({ call: { guess } }) => guess?.by === "name" || guess?.by === "id");
    return { dependency, route, noun: noun ?? "call", count, ...(repeats > 0 && { repeats }), isAwaited, isNamed };
  });
}

/** A charge that the operation took back may be made again. */
function distinctAmong(calls: readonly SettledCall[], undone: ReadonlySet<string>): number {
  return new Set(calls.map(({ call }) => (undone.has(call.made.id ?? "") ? call : call.digest))).size;
}

function referenceOf(tie: SettledCall["tie"]): string {
  return tie?.owner.reference ?? "";
}
