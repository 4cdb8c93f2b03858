/** The history of a run that has not ended. `run` and `explore` judge it to find a failure early. */

import { HistoryBuilder } from "../../history/history-builder.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { Event } from "../../model/run/event.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeScenarios } from "../../operations/judge/judge.ts";

export class RecordSoFar {
  readonly #builder = new HistoryBuilder();
  /** Evidence of used-up quotas. It is kept between calls, so that the judge can apply it to later scenarios. */
  readonly #exhaustion = new Set<string>();

  constructor() {
    // Assumes a busy machine throughout, which may excuse any slow error. The real busy periods are known only at the
    // end of the run.
    this.#builder.add({ type: "busy", at: 0, spans: [{ from: 0, until: Infinity }] });
  }

  /**
   * Adds an event to the history. Drops statement events, which are the majority, because the judge does not read them.
   */
  add(event: Event): void {
    if (event.type !== "statement") this.#builder.add(event);
  }

  history(): RunHistory {
    return this.#builder.build();
  }

  /** `scenarios` is a subset of the scenarios in `history`. */
  judged(history: RunHistory, scenarios: readonly History[]): readonly ScenarioVerdict[] {
    return judgeScenarios({ ...history, scenarios }, invariants, this.#exhaustion);
  }
}
