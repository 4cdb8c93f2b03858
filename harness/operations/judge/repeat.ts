/** Decides whether to rerun an inconclusive scenario, and gives the user advice if the reruns did not help. */
import { counted } from "../../core/counted.ts";
import type { History } from "../../model/run/history.ts";
import type { Reconciliation } from "../../model/run/reconciliation.ts";
import type { Reason, Repeat } from "../../model/run/repeat.ts";
import { REPEATS_MAX } from "../../model/run/tolerances.ts";
import { awaitsResponse, openOperations } from "./open-operations.ts";

/** Returns undefined if a repeat cannot resolve every reason, or if the scenario has no repeats left. */
export function repeatFor(
  history: History,
  reasons: readonly Reason[],
  { unresolved }: Reconciliation,
): Repeat | undefined {
  const leading = reasons.find(({ remedy }) => remedy === "run-again") ?? reasons[0];
  if (leading?.remedy === undefined || reasons.some(({ remedy }) => remedy === undefined)) return undefined;
  const { repeats = [] } = history.scenario;
  if (repeats.length >= REPEATS_MAX || (repeats.length > 0 && !wasRepeatedWhileBusy(history))) return undefined;
  const markers = new Set(unresolved.map(({ reference }) => reference));
  const operations = new Set([
    ...openOperations(history),
    ...history.operations.filter((one) => markers.has(one.reference) && awaitsResponse(history, one)),
  ]);
  return { remedy: leading.remedy, reason: leading.text, operations: [...operations].map((one) => one.operation) };
}

/** Formats the reasons for the report, and adds advice if repeating the scenario did not help. */
export function reasonTexts(history: History, reasons: readonly Reason[]): readonly string[] {
  const { repeats = [] } = history.scenario;
  const advice = "Look for the cause in the service's log, or leave the scenario out with --except";
  return reasons.map(({ text, remedy }, index) =>
    index === 0 && remedy !== undefined && repeats.length > 0
      ? `${text}. ${counted(repeats.length, "repeat")} did not help. ${advice}`
      : text,
  );
}

function wasRepeatedWhileBusy({ scenario: { repeats, finishedAt }, busy }: History): boolean {
  const at = repeats?.at(-1)?.at ?? Infinity;
  return busy.some(({ from, until }) => until > at && from < (finishedAt ?? Infinity));
}
