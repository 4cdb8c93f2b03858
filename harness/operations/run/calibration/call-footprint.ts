/** Finds the dependency calls of a fault-free operation, from sample requests that were sent one at a time. */
import { grouped } from "../../../core/grouped.ts";
import {
  type CallPoint,
  type CallSite,
  dueOf,
  movesMoney,
  siteOf,
  totalOfCalls,
  totalText,
} from "../../../model/run/outbound.ts";
import type { Dependencies } from "../../../service/mocks/dependencies.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { type SettledCall, settledCalls } from "../../../service/mocks/settled-calls.ts";

/**
 * Lists the routes that the samples write to. `samples` holds their markers. A call of a `setup` counts only if it can
 * arrive after the operation has begun.
 */
export function footprintOf({ log, plans }: Dependencies, samples: readonly string[]): readonly CallSite[] {
  const writes = settledCalls(log, plans.awaited).filter(
    ({ call, tie }) => call.noun !== null && call.result !== "undeclared" && samples.includes(referenceOf(tie)),
  );
  // Sort setup calls last, so that the routes keep the operation's order even if the setup calls one of them.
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
    // A background job may make one call for the setup and an identical one for the operation. If the calls identify
    // their operation, the samples that waited after their setup show whether this happens.
    const mayServeSetup = !isAwaited && own.some((one) => one.tie?.owner.isSetup || !isNamed(one));
    const ofSetup = (sample: string): number =>
      Number(mayServeSetup && (log.owners.byReference.get(sample) ?? []).some(({ isSetup }) => isSetup));
    const distinct = Math.max(...samples.map((one) => distinctAmong(callsOf(one), undone) + ofSetup(one)));
    const repeats = count - distinct;
    const payloads = first.call.likeness !== undefined && { payloads: payloadsOf(samples.map(callsOf)) };
    const counts = { count, ...(repeats > 0 && { repeats }), ...payloads };
    const whole = samples.map(callsOf).filter(({ length }) => length === count);
    const total = movesMoney({ noun: noun ?? "call" }) && agreedTotal(whole);
    return { dependency, route, noun: noun ?? "call", ...counts, ...total, isAwaited, isNamed: own.every(isNamed) };
  });
}

/** The routes that other fault-free operations of the endpoint have written to. Calls that undo a call do not count. */
export function laterSites({ log }: Dependencies, endpoint: string): readonly CallSite[] {
  const own = log.calls.filter(
    ({ guess }) => guess?.owner.endpoint === endpoint && !guess.owner.isSetup && !guess.owner.isCompensated,
  );
  const disturbed = new Set(
    own.flatMap(({ cut, guess }) => (cut || guess?.owner.interruptedAt !== -Infinity ? guess?.owner : [])),
  );
  const writes = own.filter(
    ({ result, made, guess }) => result === "executed" && !made.undoes && !disturbed.has(guess?.owner),
  );
  return [...grouped(writes, siteOf).values()].map((calls) => {
    const { dependency, route, noun } = calls[0];
    const isAwaited = calls.every((call) => call.isAwaited);
    return {
      dependency,
      route,
      noun: noun ?? "call",
      count: 1,
      isAwaited,
      isNamed: calls.every((call) => isNamed({ call })),
    };
  });
}

/** The executed writes of operations, each matched to its operation using all calls so far. Some routes may be new. */
export function writesSoFar({ log, plans }: Dependencies): readonly SeenCall[] {
  const late = log.calls.flatMap((call) => (call.delayMs === undefined ? [] : [[siteOf(call), false] as const]));
  return settledCalls(log, new Map([...late, ...plans.awaited])).flatMap(({ call, tie }) =>
    tie?.owner.isSetup === false && call.noun !== null && call.result === "executed" ? { ...call, guess: tie } : [],
  );
}

/**
 * Lists the dependency calls that the sample requests have in common, in call order. Faults can be injected at these
 * calls.
 */
export function pointsOf(
  { log, plans, facts }: Dependencies,
  samples: readonly string[],
  sites: readonly CallSite[],
): readonly CallPoint[] {
  const own = settledCalls(log, plans.awaited).filter(
    ({ call, tie }) =>
      ["executed", "read"].includes(call.result) && !tie?.owner.isSetup && samples.includes(referenceOf(tie)),
  );
  const points = [...grouped(own, ({ call }) => siteOf(call))].flatMap(([name, all]) => {
    const { dependency, route, noun } = all[0].call;
    const site = sites.find((one) => siteOf(one) === name);
    const counts = samples.map((one) => all.filter(({ tie }) => referenceOf(tie) === one).length);
    // Use the lowest count of the samples, because a read may be served from a cache next time.
    const of = site?.isAwaited === false ? (dueOf(site, facts[dependency]) ?? 0) : Math.min(...counts);
    const isAwaited = site?.isAwaited ?? all.every(({ call }) => call.isAwaited);
    const point = { dependency, route, noun: noun ?? "read", of, isAwaited, isNamed: all.every(isNamed) };
    const calls = all.filter(({ tie }) => referenceOf(tie) === samples[counts.indexOf(Math.max(...counts))]);
    return calls.slice(0, of).map(({ call }, index) => ({ point: { ...point, nth: index + 1 }, call }));
  });
  const sinceBegin = ({ at, guess }: SettledCall["call"]): number => at - (guess?.owner.beganAt ?? 0);
  return points.toSorted((one, other) => sinceBegin(one.call) - sinceBegin(other.call)).map(({ point }) => point);
}

/** The total amount, if all samples agree on it. At least two samples are needed to show that it is constant. */
function agreedTotal(samples: readonly (readonly SettledCall[])[]): Pick<CallSite, "total"> {
  const totals = samples.map((calls) => totalOfCalls(calls.map(({ call }) => call.made)));
  const [[total], caller] = [totals, samples[0]?.[0]?.tie?.owner.asked?.caller];
  if (!total || total.sum <= 0 || caller === undefined || totals.length < 2) return {};
  return totals.every((one) => one && totalText(one) === totalText(total)) ? { total: { ...total, caller } } : {};
}

function isNamed({ call: { guess } }: Pick<SettledCall, "call">): boolean {
  return guess?.by === "name" || guess?.by === "id";
}

function payloadsOf(samples: readonly (readonly SettledCall[])[]): Record<string, number> {
  const payloads: Record<string, number> = {};
  for (const calls of samples)
    for (const [likeness, { length }] of grouped(calls, ({ call }) => call.likeness ?? ""))
      payloads[likeness] = Math.max(length, payloads[likeness] ?? 0);
  return payloads;
}

/** Counts the distinct calls. An undone charge always counts as distinct, because the operation may charge again. */
function distinctAmong(calls: readonly SettledCall[], undone: ReadonlySet<string>): number {
  return new Set(calls.map(({ call }) => (undone.has(call.made.id ?? "") ? call : call.digest))).size;
}

function referenceOf(tie: SettledCall["tie"]): string {
  return tie?.owner.reference ?? "";
}
