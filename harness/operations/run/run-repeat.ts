/**
 * Repeats one scenario while nothing else runs. The repeat uses longer timeouts and delays slow requests for longer.
 */

import type { ScenarioFacts } from "../../model/run/history.ts";
import type { Repeat } from "../../model/run/repeat.ts";
import { REPEAT_HOLD_MS, REPEAT_STRETCH } from "../../model/run/tolerances.ts";
import type { Budget } from "./budget.ts";
import { Spent } from "./remote/meter.ts";
import { manyListeners } from "./running-order.ts";
import type { Stage } from "./stage.ts";

const CUT_SHORT = "it needed a repeat, and the time of --budget was over: raise --budget";

/** `stage` is the environment in which the scenario first ran. */
export async function runRepeat(stage: Stage, scenario: ScenarioFacts, repeat: Repeat, budget: Budget): Promise<void> {
  const { id, title, repeats = [] } = scenario;
  const { journal, now, state, running, background } = stage;
  const timeoutMs = stage.timeoutMs * REPEAT_STRETCH * (repeats.length + 1);
  const signal = manyListeners(AbortSignal.any([stage.signal, budget.signal]));
  if (running.statements !== null) running.statements.slow.extraMs = extraHoldMs(stage);
  background.fit(background.isQuick, timeoutMs);
  try {
    await state.played.get(id)?.({ ...stage, timeoutMs, signal }, repeat);
    budget.signal.throwIfAborted();
  } catch (error) {
    if (!budget.signal.aborted && !(error instanceof Spent)) throw error;
    // Keep the scenario inconclusive, because a plain skip would let the run pass.
    const cause =
      error instanceof Spent
        ? { reason: `${repeat.reason}, and ${error.message}`, kind: error.kind }
        : ({ reason: CUT_SHORT, kind: "no-time" } as const);
    const why = { ...cause, isCutShort: true, isLacking: true } as const;
    journal.record({ type: "scenario", at: now(), id, state: "skipped", title, ...why });
  }
}

/** How much longer a slow request is held in a repeat. The hold must end well before the request's lease expires. */
function extraHoldMs({ target: { file, contract }, running }: Stage): number {
  if (contract.leaseMs === "undocumented") return REPEAT_HOLD_MS;
  const slowMs = Math.max(...Object.keys(file.operations).map((name) => running.statements?.slowMsOf(name) ?? 0));
  return Math.max(0, Math.min(REPEAT_HOLD_MS, contract.leaseMs / 2 - slowMs));
}
