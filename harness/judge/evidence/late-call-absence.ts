/** Decides what it means that a call after the response is missing. That depends on the faults which touched its work. */
import { natureOf } from "../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import { type CallSite, movesMoney, type OutboundCall, siteOf } from "../../model/run/outbound.ts";
import type { Micros } from "../../model/target/operation.ts";
import { oncePerHistory } from "./once.ts";
import { hasResponse, isServerError } from "./responses.ts";

/**
 * `best-effort`: it moves no money, and a fault hit that call. `may-come-back`: a fault touched its work, which may still
 * return. `unsettled`: the calls had not ended. `maybe-optional`: only the owner knows whether the operation needs it.
 */
export type Absence = "lost" | "best-effort" | "may-come-back" | "unsettled" | "maybe-optional";

export interface Debt {
  readonly site: CallSite;
  /** All calls and attempts of the operation. */
  readonly calls: readonly OutboundCall[];
  readonly attempts: readonly Recorded[];
  /** Its first success. */
  readonly witness: Recorded;
}

/** They change the order of events, and make nothing fail. */
const HARMLESS = ["slow-commit", "slow-worker"];
/** The queue itself may be gone, which no lease repairs. */
const STORE_LOSSES = ["store-evicts", "store-restarts", "store-fails-over"];
/** They can fail the job of another operation, such as one in the same batch. */
const OF_JOBS = ["processor", "worker-error"];

export function absenceOf(history: History, debt: Debt): Absence {
  const { site, calls, attempts, witness } = debt;
  const { isSettled, comesBackMs } = history.outbound?.late ?? {};
  if (!isSettled) return "unsettled";
  const { payload } = witness.attempt;
  if (!site.isRequired && (site.due === undefined || "row" in payload)) return "maybe-optional";
  const faults = faultsAt(history, debt).map(({ fault }) => fault);
  if (faults.length === 0 && attempts.every((one) => hasResponse(one) && !isServerError(one))) return "lost";
  const isBestEffort = !site.isRequired && !movesMoney(site);
  const wasCut = calls.some((call) => call.cut !== undefined && siteOf(call) === siteOf(site));
  if (isBestEffort && (wasCut || history.run.dependencies?.[site.dependency]?.atMostOnce)) return "best-effort";
  if (comesBackMs === undefined || faults.some((fault) => STORE_LOSSES.includes(fault))) return "may-come-back";
  if (mayHaveMetTwo(history, debt, comesBackMs)) return "may-come-back";
  if (site.isRequired || !faults.includes("processor")) return "lost";
  // A job may give up after a failed call, and record that.
  return isBestEffort ? "best-effort" : "maybe-optional";
}

/** The job may have met a second fault when it came back, and libraries give up after a few tries. */
function mayHaveMetTwo(history: History, debt: Debt, comesBackMs: number): boolean {
  const begin = debt.attempts[0]?.invokedAt ?? 0;
  const met = faultsAt(history, debt, Infinity).filter(({ fault, until }) => until >= begin && fault !== "processor");
  const [first, second] = met.toSorted((one, other) => one.from - other.from);
  return first !== undefined && second !== undefined && second.from <= first.until + 1000 * comesBackMs;
}

/** A fault of a process or a store also touches later work: a lock may be left, or a connection may be dead. */
function faultsAt(history: History, debt: Debt, dueAt = dueAtOf(history, debt)): readonly FaultWindow[] {
  const operations = new Set(debt.attempts.map(({ attempt }) => attempt.operation));
  return [...history.faults, ...history.otherFaults].filter(({ fault, operation, link, from, until }) => {
    if (HARMLESS.includes(fault) || link === "client" || from > dueAt) return false;
    if (natureOf(fault)?.reach !== "operation" || operations.has(operation ?? "")) return true;
    return OF_JOBS.includes(fault) && (until >= debt.witness.invokedAt || dueAt === Infinity);
  });
}

/** The job should have run a quiet time after a later operation had its call. Infinity: none had. */
function dueAtOf(history: History, { site, witness }: Debt): Micros {
  const later = firstCalls(history).get(siteOf(site)) ?? [];
  const overtakenAt = later.find(({ from }) => from > witness.completedAt)?.at ?? Infinity;
  return overtakenAt + 1000 * (history.outbound?.late?.quietMs ?? Infinity);
}

/** By route and in order: each call, and when the first attempt of its operation was sent. */
const firstCalls = oncePerHistory((history) => {
  const begins = new Map<string, Micros>();
  for (const { reference, attempts } of history.operations)
    if (!begins.has(reference)) begins.set(reference, attempts[0]?.invokedAt ?? -Infinity);
  const bySite = new Map<string, { readonly at: Micros; readonly from: Micros }[]>();
  for (const call of history.outbound?.calls ?? []) {
    const from = begins.get(call.tie?.reference ?? "");
    if (from === undefined) continue;
    if (!bySite.has(siteOf(call))) bySite.set(siteOf(call), []);
    bySite.get(siteOf(call))?.push({ at: call.at, from });
  }
  return bySite;
});
