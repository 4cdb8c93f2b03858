/** Describes an injected fault in plain words. */
import { faultName } from "../../model/run/fault-name.ts";
import type { FaultWindow, History } from "../../model/run/history.ts";
import type { TracedStep } from "../../model/run/trace.ts";

type Fault = Pick<FaultWindow, "fault" | "replica" | "link" | "phase" | "struck">;

/**
 * Returns a text such as "a kill of the process at replica 0 (after `insert into orders`)". `steps` are the traced
 * steps since the fault fired.
 */
export function faultWords(
  { fault, replica, link, phase, struck }: Fault,
  steps: readonly TracedStep[] = [],
  worker?: string,
): string {
  const refused = steps.find((step) => step.type === "statement" && step.hasFailed);
  const isRead = fault === "write-refused" && refused?.type === "statement" && refused.kind === "read";
  const place = struck ?? (phase === null ? null : phaseWords(phase));
  return [
    isRead ? "a read that the database refuses" : faultName(fault, worker),
    ...(link === null ? [] : [`on the ${link} link`]),
    ...(replica === null ? [] : [`at replica ${replica}`]),
    ...(place === null ? [] : [`(${place})`]),
  ].join(" ");
}

/** Names the process that works after the response. It is not a worker if the request itself continues. */
export function workerIn({ run }: History): string {
  const endpoints = Object.values(run.endpoints);
  const hasNoWorker = endpoints.some((one) => one.isCommitLate) && !endpoints.some((one) => one.hasQueue);
  return hasNoWorker ? "the process" : "the worker";
}

/** Formats a phase id for readers: `before-commit` becomes `before the commit`. Other ids become `at the step "…"`. */
function phaseWords(phase: string): string {
  const [, when, step] = /^(before|after)-(.+)$/.exec(phase) ?? [];
  if (step === undefined) return `at the step "${phase.replaceAll("-", " ")}"`;
  return `${when} ${/\d$/.test(step) ? "" : "the "}${step.replaceAll("-", " ")}`;
}
