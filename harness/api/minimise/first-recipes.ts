/** The initial recipes for minimising a failure. A recipe is a list of steps that may reproduce it. */

import type { History, Recorded } from "../../model/run/history.ts";
import { type BrokenInvariant, requestsIn } from "../../model/run/recipe.ts";
import { isSuccess } from "../../model/run/responses.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { isWorkFault } from "../../model/run/work.ts";
import { copies } from "../../operations/plan/attempts.ts";
import { isDivisible, sliceOf } from "../../operations/plan/recipe-slice.ts";
import { isBefore, overlap } from "../../operations/report/advice/attempts.ts";
import { keysAlike } from "../../operations/report/failures/keys-alike.ts";
import { faultsAround } from "../../report/failures/active-faults.ts";
import { orderOf } from "../../report/reported-interleaving.ts";
import { CONTEXT } from "./trials.ts";

export interface FirstRecipes {
  /** The name of the operation that failed. */
  readonly own: string;
  /** The basic recipes that nearly every scenario contains. They are also the controls for all other recipes. */
  readonly plain: readonly (readonly Step[])[];
  /** The basic recipe that sends a request twice in a row, to two replicas if there are two. */
  readonly retry: readonly Step[];
  /** The basic recipe that sends concurrent duplicates. Empty if the failure had no concurrent requests. */
  readonly race: readonly Step[];
  /** A retry after a pause. It is slow, so it runs only if the failure may depend on elapsed time. */
  readonly paused: readonly Step[];
  /** True if the service makes its effects asynchronously, after it has responded. */
  readonly isLate: boolean;
  /** Extra requests after each trial, which the judge needs to interpret the trial's responses. */
  readonly context: readonly Step[];
  /** Subsets of the scenario's plan, smallest first, and a recipe with other concurrent operations. */
  readonly slices: readonly (readonly Step[])[];
}

interface Service {
  readonly replicas: number;
  /** True if the service makes its effects asynchronously, after it has responded. */
  readonly isLate: boolean;
}

/**
 * A pause that lets a request's work finish. Another request in between also delays the retry, so this pause is the
 * control for that recipe.
 */
const PAUSE_MS = { usual: 200, late: 2_500, max: 4_000 };
/** These invariants need the effects to be read during the scenario. */
const OBSERVING: readonly string[] = ["atomic-record-and-effect", "single-takeover", "zombie-is-fenced"];
/** The number of concurrent requests. Two would miss a short race too often. */
const RACERS = 4;
const INTERLEAVING_MS = 10_000;

/** Returns null if the plan cannot be split into separate steps. */
export function firstRecipes(
  history: History,
  plan: readonly Step[],
  failure: BrokenInvariant,
  { replicas, isLate }: Service,
): FirstRecipes | null {
  const named = history.attempts.filter(({ attempt }) => failure.violation.attempts.includes(attempt.id));
  const last = named.at(-1);
  if (last === undefined) return null;
  const related = history.attempts.filter(({ attempt }) =>
    named.some((one) => one.attempt.reference === attempt.reference || (attempt.key ?? 0) === one.attempt.key),
  );
  const order = orderOf(history, failure.violation);
  if (order === null && !isDivisible(plan.filter((step) => step.do !== "interleavings"))) return null;
  const slices =
    order === null
      ? slicesOf(history, plan, related, { replicas, observes: OBSERVING.includes(failure.invariant) })
      : interleavingOf(plan, order);
  const own = (order && requestsIn(slices[0] ?? [])[0]?.operation) ?? plannedName(last.attempt.operation);
  const hasRace = hasOpenRace(history, related);
  const { harm, rule } = failure.violation;
  const isOfEffects = harm === "twice" || harm === "lost" || rule !== undefined;
  const pauseMs = harm === "twice" ? Math.max(PAUSE_MS[isLate ? "late" : "usual"], spanMs(related)) : 0;
  // The failure may depend on concurrent requests from other scenarios, which no subset of this plan has.
  const mayNeedOthers = slices.length > 0 && order === null && faultsAround(history, related).length === 0;
  return {
    own,
    slices: mayNeedOthers ? slices.toSpliced(1, 0, besideOthers(last, own)) : slices,
    isLate,
    context: isOfEffects ? [] : contextOf(related),
    ...plainRecipes(last, own, { replicas, hasRace, pauseMs }),
  };
}

/**
 * Whether requests overlapped before their first success. Otherwise they did not race for a new key, and a race recipe
 * would find a different defect.
 */
function hasOpenRace(history: History, attempts: readonly Recorded[]): boolean {
  const successes = attempts.filter((one) => isSuccess(history, one));
  const isOpen = (one: Recorded): boolean =>
    !successes.some((success) => success.attempt.operation === one.attempt.operation && isBefore(success, one));
  return attempts.some((one) => isOpen(one) && attempts.some((other) => overlap(one, other)));
}

/** Sends operations with different keys to one replica at once, where they may share a connection or a variable. */
function besideOthers({ attempt: { endpoint, caller } }: Recorded, own: string): readonly Step[] {
  const names = Array.from({ length: RACERS }, (_, index) => (index === 0 ? own : `${own}-other-${index}`));
  const attempts = names.map((operation) => ({ operation, endpoint, caller, replica: 0 }));
  return [{ do: "burst", barrier: "last-body-byte", mayMiss: true, attempts }];
}

/** The time from the first response to the last retry, during which a key may have expired. */
function spanMs(attempts: readonly Recorded[]): number {
  const ms = ((attempts.at(-1)?.invokedAt ?? 0) - (attempts[0]?.completedAt ?? Infinity)) / 1_000;
  return ms > PAUSE_MS.max ? 0 : Math.ceil(ms / PAUSE_MS.usual) * PAUSE_MS.usual;
}

function plainRecipes(
  { attempt: { endpoint, caller } }: Recorded,
  own: string,
  { replicas, hasRace, pauseMs }: { readonly replicas: number; readonly hasRace: boolean; readonly pauseMs: number },
) {
  const at = (replica: number, operation = own): AttemptPlan => ({ operation, endpoint, caller, replica });
  const send = (...attempts: readonly AttemptPlan[]): readonly Step[] => [{ do: "send", attempts }];
  const racers = Array.from({ length: RACERS }, (_, index) => at(index % replicas));
  const race: readonly Step[] = [{ do: "burst", barrier: "last-body-byte", mayMiss: true, attempts: racers }];
  const retry = send(at(0), at(1 % replicas));
  const interrupted = send(at(0), at(0, `${own}-other`), at(0));
  const paused: readonly Step[] = [...send(at(0)), { do: "wait", ms: pauseMs }, ...send(at(0))];
  const plain = [send(at(0)), send(at(0), at(0)), retry, interrupted, ...(hasRace ? [race] : [])];
  return { plain, retry, race: hasRace ? race : [], paused: pauseMs > 0 ? paused : [] };
}

/** Requests that show whether responses differ between operations, and between similar payload values. */
function contextOf(related: readonly Recorded[]): readonly Step[] {
  const plans = related.map(({ attempt: { endpoint, caller, payload } }) => ({ endpoint, caller, payload }));
  const varied = plans.filter(({ payload }) => payload.kind === "changed" && payload.variation !== undefined);
  const plain = plans.map(({ endpoint, caller }) => ({ endpoint, caller })).slice(0, 1);
  const distinct = new Map(varied.map((one) => [JSON.stringify(one), one]));
  const attempts = [...plain, ...plain, ...distinct.values()].flatMap((one, index) =>
    copies(index < 2 ? 2 : 1, { ...one, operation: `${CONTEXT}${index + 1}` }),
  );
  return [{ do: "send", attempts }];
}

/** Three subsets of the plan: the failed operations, then also those with a similar key or a shared fault, then all. */
function slicesOf(
  history: History,
  given: readonly Step[],
  related: readonly Recorded[],
  slicing: { readonly replicas: number; readonly observes: boolean },
): readonly (readonly Step[])[] {
  const plan = given.filter((step) => step.do !== "interleavings");
  const namesOf = (some: readonly Recorded[]): string[] => some.map(({ attempt }) => plannedName(attempt.operation));
  const alike = history.attempts.filter(({ attempt }) =>
    related.slice(0, 1).some((one) => keysAlike(one.attempt.key, attempt.key) !== null),
  );
  const hit = faultsAround(history, related).flatMap(({ operation }) => (operation ? plannedName(operation) : []));
  const planned = requestsIn(plan).map(({ operation }) => operation);
  const own = [...namesOf(related), ...overtakersOf(plan, namesOf(related))];
  const slices = [own, [...own, ...namesOf(alike), ...hit], planned]
    .filter((names) => names.some((name) => planned.includes(name)))
    .map((names) => sliceOf(plan, { ...slicing, operations: new Set(names) }));
  return [...new Map(slices.map((one) => [JSON.stringify(one), one])).values()];
}

/** The operations that the plan sends while a fault pauses the background work of one of `operations`. */
function overtakersOf(plan: readonly Step[], operations: readonly string[]): readonly string[] {
  const holding = plan.filter(
    (step) =>
      step.do === "during" && isWorkFault(step.fault.fault) && operations.includes(step.fault.at?.operation ?? ""),
  );
  return requestsIn(holding).map(({ operation }) => operation);
}

function interleavingOf(
  plan: readonly Step[],
  { endpoint, start, sides, moves }: History["interleavings"][number],
): readonly (readonly Step[])[] {
  const cases = plan
    .flatMap((step) => (step.do === "interleavings" ? step.cases : []))
    .filter((one) => one.start === start && one.pair[0].endpoint === endpoint);
  const only = { endpoint, start, sides, moves, times: 1 };
  const limits = { switchesMax: null, isWhole: true, ms: INTERLEAVING_MS, only };
  return cases.length === 0 ? [] : [[{ do: "interleavings", cases: cases.slice(0, 1), limits }]];
}

/** Extracts the name that an operation has in the plan: `retry-after-answer/r3~2` (the second try) gives `r3`. */
function plannedName(operation: string): string {
  return operation.slice(operation.indexOf("/") + 1).replace(/~\d+$/, "");
}
