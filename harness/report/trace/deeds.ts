/**
 * Attributes each step of a trace to a request, and finds the outcome of its transaction. Without recorded evidence,
 * either stays unknown.
 */
import { grouped } from "../../core/grouped.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { siteOf } from "../../model/run/outbound.ts";
import type { TracedStatement, TracedStep } from "../../model/run/trace.ts";
import type { Deed } from "./timeline.ts";

const ENDS_PROCESS = new Set(["kill-replica", "stop-replica", "replica-ended", "redeploy"]);

/** Predicates, learned from other traces, for steps that do not belong to a request in flight. */
export interface OtherSteps {
  /** Whether a fault-free request causes this step only after its response. */
  readonly isLate?: (step: TracedStep) => boolean;
  /** Whether the replicas run this step without any request. */
  readonly isUnasked?: (step: TracedStep) => boolean;
}

/** `requests` lists every request that may have caused a step. */
export function deedsOf(
  history: History,
  steps: readonly TracedStep[],
  requests: readonly Recorded[],
  { isLate = () => false, isUnasked = () => false }: OtherSteps = {},
): readonly Deed[] {
  const units = grouped(steps, (step) => (step.type === "call" ? step : step.transaction));
  const deeds = [...units.values()].flatMap((unit) => {
    const names = [...new Set(unit.flatMap((step) => step.names))];
    const isOfProcess =
      unit.some((step) => isBackground(history, step)) ||
      unit.filter(isWork).every(isLate) ||
      (names.length === 0 && unit.some(isUnasked));
    const makers = isOfProcess
      ? []
      : requests.filter(
          (one) => isAtWork(history, one, unit[0]) && (names.length === 0 || names.includes(one.attempt.id)),
        );
    return unit.map((step): Deed => ({ step, makers, names, ...fateOf(step, unit) }));
  });
  const places = new Map(steps.map((step, index) => [step, index]));
  return deeds.sort((one, other) => (places.get(one.step) ?? 0) - (places.get(other.step) ?? 0));
}

export function isWork(step: TracedStep): boolean {
  return step.type === "call" || (step.type === "statement" && !/^(begin|commit|rollback)$/.test(step.text));
}

function isBackground({ outbound }: History, step: TracedStep): boolean {
  if (step.worker !== undefined) return true;
  if (step.type !== "call")
    return step.type === "statement" && step.isBackground === true && isWork(step) && step.kind !== "begin";
  const sites = Object.values(outbound?.footprints ?? {}).flatMap((all) =>
    all.filter((site) => siteOf(site) === siteOf(step)),
  );
  return sites.length > 0 && sites.every(({ isAwaited }) => !isAwaited);
}

/**
 * Whether the service may be handling the request at the time of the step. Handling continues after the client
 * disconnects, unless the process ends.
 */
function isAtWork({ faults }: History, request: Recorded, { at, replica }: TracedStep): boolean {
  const { attempt, invokedAt, completedAt, outcome } = request;
  if (at < invokedAt || outcome.kind === "refused" || (replica !== undefined && replica !== attempt.replica))
    return false;
  if (at <= completedAt) return true;
  if (outcome.kind !== "indeterminate" || (outcome.reason !== "aborted" && outcome.reason !== "timeout")) return false;
  return !faults.some(
    ({ fault, replica: hit, firedAt }) =>
      ENDS_PROCESS.has(fault) && (hit ?? attempt.replica) === attempt.replica && firedAt >= invokedAt && firedAt <= at,
  );
}

function fateOf(step: TracedStep, unit: readonly TracedStep[]): Pick<Deed, "fate" | "end"> {
  if (step.type === "call") return { fate: "committed" };
  const statements = unit.filter((one) => one.type === "statement");
  const later = statements.slice(statements.indexOf(step as TracedStatement) + 1);
  const back = later.findIndex(({ text }) => /^rollback\b.*\bto\b/.test(text));
  // The statement is certainly undone only if no savepoint was set after it. Otherwise the rollback may return to that
  // later savepoint.
  if (back >= 0 && !later.slice(0, back).some(({ text }) => text.startsWith("savepoint")))
    return { fate: "undone", end: later[back] };
  const whole = fateOfTransaction(unit, statements.at(-1));
  return back >= 0 && whole.fate === "committed" ? { ...whole, fate: "unknown" } : whole;
}

function fateOfTransaction(unit: readonly TracedStep[], last: TracedStatement | undefined): Pick<Deed, "fate" | "end"> {
  if (last === undefined) return { fate: "unknown" };
  if (last.endedAt !== null && !last.staysOpen) {
    const isUndone = last.hasFailed || last.kind === "rollback" || last.result === "ROLLBACK";
    return { fate: isUndone ? "undone" : "committed", end: last };
  }
  const end = unit.find((one) => one.type === "disconnect" && one.wasInTransaction);
  // A disconnect rolls the transaction back. But if a commit was in flight, it may have reached the store, so the
  // outcome is unknown.
  return { fate: end !== undefined && (last.kind !== "commit" || last.endedAt !== null) ? "undone" : "unknown", end };
}
