/** Writes an environment's dependency calls into the history, matched to their operations and without secrets. */
import { grouped } from "../../core/grouped.ts";
import { type Outbound, type OutboundCall, type Route, siteOf } from "../../model/run/outbound.ts";
import type { Micros } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Dependencies } from "../../service/mocks/dependencies.ts";
import { candidatesOf, type SettledCall, settledCalls } from "../../service/mocks/settled-calls.ts";
import { digestOf } from "../../service/processor/keyed-request.ts";
import { untilCallsEnd } from "./calls-end.ts";
import { undoingsOf, untilRefunded } from "./refunds-end.ts";
import type { Stage } from "./stage.ts";

/**
 * Waits until the calls have ended, and returns a function that records them. Pass `isWorking` if background work still
 * writes to tables. If that work has also made a new call, the calls are recorded as not settled.
 */
export async function awaitCalls(stage: Stage): Promise<(isWorking: boolean) => void> {
  const { name, journal, now, running } = stage;
  const { dependencies } = running;
  const lesson = dependencies?.plans.lesson;
  if (dependencies === undefined || !lesson) return () => undefined;
  const hasEnded = await untilCallsEnd(stage, dependencies);
  const footprints = lesson.footprints();
  dependencies.plans.noteSites(Object.values(footprints).flat());
  const read = (isSettled: boolean): Outbound => outboundOf(stage, dependencies, footprints, lesson.endedAt, isSettled);
  const compensation = await untilRefunded(stage, dependencies, () => read(hasEnded).calls);
  const known = dependencies.log.calls.length;
  return (isWorking) => {
    const goesOn = isWorking && dependencies.log.calls.slice(known).some(({ result }) => result === "executed");
    const outbound = { ...read(hasEnded && !goesOn), ...(compensation && { compensation }) };
    journal.record({ type: "calls", at: now(), stage: name, outbound });
  };
}

/**
 * Waits for pending refunds before a fault erases Redis keys. Redis may hold a refund's job, and after that fault a
 * missing refund could not be judged.
 */
export async function untilRefundsAreDue(stage: Stage): Promise<void> {
  const { dependencies } = stage.running;
  if (dependencies) await untilRefunded(stage, dependencies, () => callsSoFar(stage)?.calls ?? []);
}

/** The calls so far, or null if this run does not judge calls. */
export function callsSoFar(stage: Stage): Outbound | null {
  const { dependencies } = stage.running;
  const lesson = dependencies?.plans.lesson;
  return dependencies && lesson ? outboundOf(stage, dependencies, lesson.footprints(), lesson.endedAt, false) : null;
}

function outboundOf(
  stage: Stage,
  dependencies: Dependencies,
  footprints: Outbound["footprints"],
  from: number,
  isSettled: boolean,
): Outbound {
  const { log, plans } = dependencies;
  const clean = (text: string): string => redacted(text, stage.secrets);
  const sites = Object.values(footprints).flat();
  // Whether operations always identify themselves in calls to this route. If so, a call that identifies no operation
  // belongs to the running setup.
  const isNamed = (call: Route): boolean => sites.every((site) => site.isNamed || siteOf(site) !== siteOf(call));
  const isOfSetup = ({ call, tie }: SettledCall): boolean =>
    tie === null
      ? call.flights.some(({ owner }) => owner.isSetup) &&
        (isNamed(call) || candidatesOf(call).every(({ isSetup }) => isSetup))
      : tie.owner.isSetup && !plans.isLate(siteOf(call));
  const kept = settledCalls(log, plans.awaited).filter(
    (one) =>
      one.call.result === "undeclared" ||
      (one.call.at >= from && !isOfSetup(one) && (one.tie !== null || one.call.noun !== null)),
  );
  const untied = kept.filter(({ tie }) => tie === null).map(({ call }) => call);
  // Collect the operations that each unmatched call may belong to. One call can serve several operations.
  const uncertain = untied.flatMap((call) => [
    ...candidatesOf(call).map(({ reference }) => reference),
    ...call.names.filter((name) => log.owners.byReference.has(name)),
    // Several operations may share the key that the call contains.
    ...call.names.flatMap((name) => log.owners.names.ownersOfWord(name).byKey.map(({ reference }) => reference)),
  ]);
  const compensation = undoingsOf(stage, dependencies);
  return {
    ...(compensation && { compensation }),
    calls: kept.map((one) =>
      outboundCallOf(one, Math.round(stage.now() - (performance.now() - one.call.at) * 1000), clean),
    ),
    uncertain: [...new Set(uncertain)],
    markers: markersByEndpoint(log),
    footprints,
    called: [...new Set(log.calls.map(({ dependency }) => dependency))],
    refusedHosts: [...log.refusedHosts].map(clean),
    late: { isSettled },
  };
}

function markersByEndpoint({ owners }: Dependencies["log"]): Record<string, number> {
  const endpoints = [...owners.byReference.values()].flatMap((all) => [
    ...new Set(all.map(({ endpoint }) => endpoint)),
  ]);
  return Object.fromEntries([...grouped(endpoints, (endpoint) => endpoint)].map(([name, all]) => [name, all.length]));
}

export function outboundCallOf(
  { call, tie, sharedWith }: SettledCall,
  at: Micros,
  clean: (text: string) => string,
): OutboundCall {
  const { dependency, route, noun, key, result, isGuarded, made, cut, throttled, likeness, undeclaredKey } = call;
  return {
    at,
    dependency,
    route,
    noun: noun ?? "read",
    // Add a digest to a redacted key, because two keys may differ only in a secret.
    key: key === null || clean(key) === key ? key : `${clean(key)} (${digestOf(key)})`,
    result,
    ...(made.id !== undefined && { id: clean(made.id) }),
    ...(made.amount !== undefined && { amount: clean(made.amount) }),
    ...(made.undoes !== undefined && { undoes: clean(made.undoes) }),
    ...(made.parameter !== undefined && { parameter: clean(made.parameter) }),
    ...(isGuarded && { isGuarded }),
    ...(cut && { cut }),
    ...(throttled && { throttled }),
    ...(call.isUnstored && { isUnstored: true }),
    ...(call.isDroppedOnGuess && { isDroppedOnGuess: true }),
    ...(likeness && { likeness }),
    ...(undeclaredKey && { undeclaredKey }),
    ...(tie && { tie: { reference: tie.owner.reference, endpoint: tie.owner.endpoint, by: tie.by } }),
    ...(tie && !call.names.includes(tie.owner.reference) && { isUnmarked: true as const }),
    ...(sharedWith && { sharedWith: sharedWith.reference }),
  };
}
