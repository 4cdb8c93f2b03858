/** Finds acknowledged operations that lack a call which a fault-free operation makes after its response. */
import { grouped } from "../../../../core/grouped.ts";
import { dependencyCallsOf } from "../../../../model/run/calls-of.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { type CallSite, dueOf, type Outbound, siteOf, unitOf } from "../../../../model/run/outbound.ts";
import { LOAD_SCENARIO } from "../../../../model/run/scenario.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { acknowledgementsByReference } from "../effects/acknowledgement.ts";
import { equalOperations, isLikeSamples } from "../effects/equal-operations.ts";
import { referenceUses } from "../effects/reference-use.ts";
import { faultsNear } from "../effects/work-doubt.ts";
import { oncePerHistory } from "../once.ts";
import { absenceOf, type Debt } from "./late-call-absence.ts";
import { isThere, type MissingCall } from "./missing-calls.ts";
import { mayHaveUntiedCall } from "./route-calls.ts";

export interface MissingLateCall extends MissingCall {
  readonly found: number;
  readonly due: number;
  /** Set if the calls do not identify their operation: the number of operations among which one lacks the call. */
  readonly among?: number;
}

type Owed = MissingLateCall & { readonly from: Micros; readonly scenario: string };

export const missingLateCalls = oncePerHistory((history): readonly MissingLateCall[] => {
  const { outbound, scenario } = history;
  if (outbound?.late === undefined || Object.values(outbound.footprints).flat().every(isLeftOut)) return [];
  const named = owedIn(history, true).filter(
    ({ reference, site }) => !mayHaveUntiedCall(history, reference, siteOf(site)),
  );
  // A load test counts unattributed calls elsewhere, over all its time windows.
  const unnamed = scenario.id === LOAD_SCENARIO ? [] : unmatchedIn(history, outbound);
  return [...named, ...unnamed.filter((one) => one.scenario === scenario.id)];
});

function isLeftOut({ isAwaited, isRequired, count }: CallSite): boolean {
  return isAwaited || isRequired === false || count === 0;
}

/** The expected calls that are still missing after counting the attributed ones. */
function owedIn(history: History, isNamed: boolean): readonly Owed[] {
  const uses = new Map(referenceUses(history).map((use) => [use.reference, use]));
  return [...acknowledgementsByReference(history)].flatMap(([reference, { witnesses, references }]) => {
    const [witness] = witnesses;
    if (witness === undefined || !isLikeSamples(witness)) return [];
    const sites = history.outbound?.footprints[witness.attempt.endpoint] ?? [];
    // If the target may treat several requests as one, their calls can have any of their markers.
    const calls = [...references].flatMap((one) => dependencyCallsOf(history, one));
    // After a decline, any result is acceptable. A provider key shared with another operation is reported separately.
    if (calls.some(({ result, sharedWith }) => result === "declined" || sharedWith !== undefined)) return [];
    return sites.flatMap((site): Owed | [] => {
      if (isLeftOut(site) || site.isNamed !== isNamed) return [];
      const due = dueOf(site, history.run.dependencies?.[site.dependency]) ?? 1;
      const found = calls.filter((call) => isThere(call) && siteOf(call) === siteOf(site)).length;
      if (found >= due && !lacksWhatSomeHave(history, site, witness, found)) return [];
      const attempts = [...references].flatMap((one) => uses.get(one)?.attempts ?? []);
      const debt: Debt = { site, calls, attempts, witness };
      const from = Math.min(...attempts.map(({ invokedAt }) => invokedAt));
      const absence = found < due ? absenceOf(history, debt) : "maybe-optional";
      return { reference, site, found, due, absence, from, scenario: history.scenario.id };
    });
  });
}

/** Whether the operation made as many calls as most sample requests, but fewer than some. */
function lacksWhatSomeHave(history: History, site: CallSite, witness: Recorded, found: number): boolean {
  // Skips load tests, which omit the setup calls that the sample count includes.
  if (!site.isNamed || history.scenario.id === LOAD_SCENARIO || !history.outbound?.late?.isSettled) return false;
  if (found >= unitOf(site, history.run.dependencies?.[site.dependency])) return false;
  return equalOperations(history).has(witness.attempt.reference) && faultsNear(history, [witness]).length === 0;
}

const unmatched = new WeakMap<Outbound, readonly Owed[]>();

/**
 * The expected calls that no unattributed call can cover, over all scenarios of the environment. If a loss is proved,
 * the uncertain cases are omitted.
 */
function unmatchedIn(history: History, outbound: Outbound): readonly Owed[] {
  const sites = Object.values(outbound.footprints).flat();
  if (sites.every((site) => isLeftOut(site) || site.isNamed)) return [];
  const known = unmatched.get(outbound);
  if (known !== undefined) return known;
  const owed = history.environment.flatMap((one) => owedIn(one, false));
  const all = [...grouped(owed, ({ site }) => siteOf(site))].flatMap(([site, debts]) => {
    const times = freeCallsAt(outbound, site, debts[0].due);
    const certain = debts.filter(({ absence }) => absence === "lost");
    const lost = withoutCall(certain, times);
    const open = debts.filter(({ absence }) => absence !== "store-lost");
    return lost.length > 0 ? lost : withoutCall(open, times).map(asDoubt);
  });
  unmatched.set(outbound, all);
  return all;
}

/** Downgrades a loss to a doubt, because any of the operations may be the one that lacks the call. */
function asDoubt(owed: Owed): Owed {
  return owed.absence === "lost" ? { ...owed, absence: "may-come-back" } : owed;
}

/** The times of unattributed and surplus calls. A surplus call may really belong to an earlier operation. */
function freeCallsAt({ calls }: Outbound, site: string, due: number): readonly Micros[] {
  const effects = calls.filter((call) => call.result === "executed" && siteOf(call) === site);
  const free = [...grouped(effects, ({ tie }) => tie?.reference)].flatMap(([reference, own]) =>
    reference === undefined ? own : own.slice(due),
  );
  return free.map(({ at }) => at);
}

/**
 * Assigns calls to operations, and returns the operations that still lack one. Goes from last to first, because a call
 * can only belong to an operation that began before it.
 */
function withoutCall(debts: readonly Owed[], times: readonly Micros[]): readonly Owed[] {
  const later = times.toSorted((one, other) => one - other);
  let [free, among] = [0, 0];
  return debts
    .toSorted((one, other) => other.from - one.from)
    .flatMap((debt) => {
      for (; (later.at(-1) ?? -Infinity) >= debt.from; later.pop()) free += 1;
      const taken = Math.min(free, debt.due - debt.found);
      free -= taken;
      among += 1;
      return debt.found + taken < debt.due ? { ...debt, found: debt.found + taken, among } : [];
    });
}
