/** Records why a scenario, or a journey, did not run or did not reach its end. */

import { Failure } from "../../core/fail.ts";
import type { SkipKind } from "../../model/run/skip-kind.ts";
import type { Heading } from "../../model/run/test-choice.ts";
import { OpenTransaction } from "../../service/stores/open-transaction.ts";
import type { Budget } from "./budget.ts";
import { failedRestart } from "./failed-restart.ts";
import { Spent } from "./remote/meter.ts";
import { RACE } from "./remote/within-cap.ts";
import type { Again, Stage } from "./stage.ts";

export const ENDED_EARLY = { reason: "left out, because the run ended early", kind: "left-out" } as const;

export function skip(
  { journal, now }: Stage,
  { id, title }: Heading,
  why: { readonly reason: string; readonly kind: SkipKind; readonly isLacking?: boolean; readonly isCutShort?: true },
): void {
  journal.record({ type: "scenario", at: now(), id, state: "skipped", title, ...why });
}

/** Records the scenario as skipped if the budget or its environment cuts `play` short. Throws other errors. */
export async function playOrSkip(
  stage: Stage,
  scenario: Heading,
  budget: Budget,
  play: () => Promise<Again>,
): Promise<void> {
  try {
    stage.state.played.set(scenario.id, await play());
    // The budget may have aborted requests of the scenario's last step.
    budget.signal.throwIfAborted();
  } catch (error) {
    if (budget.signal.aborted)
      return skip(stage, scenario, { reason: budget.skip.skip, kind: budget.skip.kind, isCutShort: true });
    if (error instanceof OpenTransaction) {
      await restartAround(stage, error.release);
      return skip(stage, scenario, { reason: error.message, kind: "other", isCutShort: true, isLacking: true });
    }
    if (error instanceof Spent) {
      const isLacking = error.kind !== "no-objects" || scenario.id === RACE;
      return skip(stage, scenario, { reason: error.message, kind: error.kind, isCutShort: true, isLacking });
    }
    if (error instanceof Failure && error.service?.at === "start") {
      stage.state.hasFailedRestart = true;
      throw failedRestart(error, scenario.id);
    }
    if (!(error instanceof Failure && error.code === "unavailable")) throw error;
    skip(stage, scenario, { reason: error.message, kind: "other" });
  }
}

/** Calls `meanwhile` while all processes of the service are down. */
async function restartAround(
  { running: { urls, controls, workers } }: Stage,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const names = workers?.all.map(({ name }) => name) ?? [];
  await Promise.all([
    ...urls.map((_, replica) => controls.kill?.(replica)),
    ...names.map((name) => workers?.kill(name)),
  ]);
  await meanwhile();
  await Promise.all([
    ...urls.map((_, replica) => controls.restart?.(replica)),
    ...names.map((name) => workers?.untilBack(name)),
  ]);
}
