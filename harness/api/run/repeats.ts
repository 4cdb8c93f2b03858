/**
 * Decides after each judgement whether to repeat scenarios. The judge lists the ones that a repeat can decide, so a
 * passing run is judged only once.
 */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import { REPEATS_MS } from "../../model/run/tolerances.ts";
import { openWorkIn } from "../../operations/judge/late-work-notes.ts";
import { Budget } from "../../operations/run/budget.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { runRepeat } from "../../operations/run/run-repeat.ts";
import type { Stages } from "../../operations/run/running-order.ts";

export interface RepeatOptions {
  readonly size: RunSize;
  readonly progress: Progress;
  /** The run has known failures. After a failure, the other scenarios may then still decide the exit code. */
  readonly knowsFailures?: boolean;
  /** Set if the caller needs only the run's observations. No scenario is then repeated to reach a verdict. */
  readonly needsNoVerdict?: boolean;
}

/** The approximate maximum duration of the final read of the service's effects. */
const READING_MICROS = 15_000_000;

export class Repeats {
  readonly #stages: Stages;
  readonly #options: RepeatOptions;
  /** No repeat begins after this time, by the clock of `performance.now`. Null until the first judgement. */
  #until: number | null = null;

  constructor(stages: Stages, options: RepeatOptions) {
    this.#stages = stages;
    this.#options = options;
  }

  /** The work to do before the run reads the effects and judges again. Returns null if this judgement is final. */
  after(judgement: Judgement): (() => Promise<void>) | null {
    const { history, scenarios } = judgement;
    const isFirst = this.#until === null;
    this.#until ??= performance.now() + Math.max(REPEATS_MS, history.durationMs);
    if (!this.#isOpen(judgement)) return null;
    const budget = new Budget(this.#options.size.scenariosUntil);
    if (!this.#hasTime(budget)) return null;
    const isDecided = !this.#options.knowsFailures && scenarios.some(({ result }) => result === "fail");
    const wanted = scenarios.flatMap(({ history: one, repeat }) => {
      const stage = this.#stages.find(({ state }) => state.played.has(one.scenario.id));
      // Even after a failure, repeats a scenario with unfinished background work. That may be another defect, or the
      // failure's cause.
      if (repeat === undefined || stage === undefined || (isDecided && openWorkIn(one) === 0)) return [];
      return { stage, scenario: one.scenario, repeat };
    });
    if (wanted.length === 0 && !(isFirst && !isDecided && wasReadTooEarly(judgement))) return null;
    return async () => {
      for (const { stage, scenario, repeat } of wanted) {
        if (!this.#hasTime(budget)) return;
        this.#options.progress.step(`repeating ${scenario.id} alone, because ${repeat.reason}`);
        await runRepeat(stage, scenario, repeat, budget);
      }
    };
  }

  #isOpen({ result, history }: Judgement): boolean {
    const { size, needsNoVerdict } = this.#options;
    if (needsNoVerdict) return false;
    // Never repeats scenarios for `explore` (`isWhole`), because it has already used its whole time budget.
    if (result === "pass" || history.ending !== "done" || size.interleavings?.isWhole) return false;
    return !history.scenarios.some(({ scenario }) => scenario.skipKind === "bail");
  }

  #hasTime(budget: Budget): boolean {
    return !budget.signal.aborted && !this.#stages[0].signal.aborted && performance.now() < (this.#until ?? Infinity);
  }
}

/**
 * Whether the effects are unknown, and the machine was busy during their final read. That read may have timed out, or
 * the service's workers may still have been writing.
 */
function wasReadTooEarly({ history }: Judgement): boolean {
  return history.scenarios.some(
    ({ effects, busy, lastReadAt }) =>
      !effects.known && !effects.absent && busy.some(({ until }) => until > (lastReadAt ?? Infinity) - READING_MICROS),
  );
}
