/** Notes and reasons about background work that is missing, but not proved lost. */

import { counted } from "../../core/counted.ts";
import type { History } from "../../model/run/history.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { isWorkFault } from "../../model/run/work.ts";
import type { Absence } from "./evidence/calls/late-call-absence.ts";
import { missingLateCalls } from "./evidence/calls/missing-late-calls.ts";
import type { WorkDoubt } from "./evidence/effects/work-doubt.ts";
import { isInLastTry } from "./evidence/tries.ts";
import { type Entry, ledgerOf } from "./ledger/ledger.ts";
import { relatedEntriesOf } from "./ledger/related-entries.ts";

/** The texts are the same for every scenario, so that a report shows each once. */
export function lateWorkNotes(history: History): readonly string[] {
  const missing = "some work after the response is still missing after a fault, and is not decided";
  const fix = isUnderLoad(history.scenario)
    ? "a load does not wait for jobs to come back. `run` does, with work.comesBackMs"
    : "a job may come back after its lease or its retry delay. Give that time as work.comesBackMs";
  return [
    ...(!mayAsk(history) && inDoubt(history, "no-limit").length > 0 ? [`${missing}: ${fix}`] : []),
    ...(markersOf(history, "store-lost", "store-lost").size > 0
      ? [
          `${missing}: Idemproof made Redis lose data, and perhaps its job. If jobs must survive that, store each in the transaction of its request`,
        ]
      : []),
  ];
}

/** How many operations lack background work that can be judged only if `work.comesBackMs` is set. */
export function awaitedWorkIn(history: History): number {
  if (!mayAsk(history) || history.run.comesBackMs !== undefined) return 0;
  return markersOf(history, "no-limit", "may-come-back").size;
}

/** Load tests raise no such question, because they do not wait for jobs. Groups report their own reasons. */
function mayAsk({ scenario, related }: History): boolean {
  return !isUnderLoad(scenario) && related === undefined;
}

/** The markers of the operations that lack a write or a call. */
function markersOf(history: History, why: WorkDoubt, absence: Absence): ReadonlySet<string> {
  return new Set([
    ...inDoubt(history, why).map(({ use }) => use.reference),
    ...missingLateCalls(history).flatMap((one) => (one.absence === absence ? one.reference : [])),
  ]);
}

/**
 * How many operations lack work that another operation's fault may have hit. Only a repeat of the scenario can decide
 * them.
 */
export function openWorkIn(history: History): number {
  const markers = new Set(
    missingLateCalls(history).flatMap((one) => (one.absence === "met-again" ? one.reference : [])),
  );
  return ledgerOf(history).filter(
    ({ use, awaited }) =>
      (awaited === "met-again" || markers.has(use.reference)) && use.attempts.every((one) => isInLastTry(history, one)),
  ).length;
}

export function lateWorkReasons(history: History): readonly Reason[] {
  const { faults, forestalledFaults, scenario } = history;
  const open = openWorkIn(history);
  const since = scenario.repeats?.at(-1)?.at ?? -Infinity;
  const fired = faults.filter(({ fault, from }) => isWorkFault(fault) && from >= since).length;
  const missed = forestalledFaults.filter(({ fault }) => isWorkFault(fault)).length;
  return [
    ...(open > 0
      ? [
          `the work of ${counted(open, "operation")} is missing, perhaps because of a fault that was meant for another operation`,
        ]
      : []),
    ...(missed > fired
      ? [`${missed} of ${missed + fired} faults never fired, because no worker reached their step`]
      : []),
  ].map((text) => ({ text, remedy: "run-again" }));
}

function inDoubt(history: History, why: WorkDoubt): readonly Entry[] {
  // Skips groups without jobs. Their items may wait for the next scheduled run, which the group reports itself.
  const withoutJobs = relatedEntriesOf(history).flatMap(({ group, use }) =>
    group.hasBackgroundWork ? [] : use.reference,
  );
  return ledgerOf(history).filter(({ awaited, use }) => awaited === why && !withoutJobs.includes(use.reference));
}
