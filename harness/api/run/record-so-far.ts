/** The history of a run that has not ended. `run` and `explore` judge it to find a failure early. */

import { HistoryBuilder } from "../../history/history-builder.ts";
import { withJourneyJudge } from "../../journeys/judge/journey-judge.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judgeScenarios } from "../../judge/judge.ts";
import type { ScenarioVerdict } from "../../judge/scenario-verdict.ts";
import type { Event } from "../../model/run/event.ts";
import type { History, RunHistory } from "../../model/run/history.ts";

export class RecordSoFar {
  readonly #builder = new HistoryBuilder();
  /** Each scenario is judged with what the earlier ones have shown about quotas. */
  readonly #exhaustion = new Set<string>();

  constructor() {
    // Assumes a busy machine throughout, which may excuse any slow error. The real busy periods are known only at the
    // end of the run.
    this.#builder.add({ type: "busy", at: 0, spans: [{ from: 0, until: Infinity }] });
  }

  /** The judge does not read statements, which are most of the events. */
  add(event: Event): void {
    if (event.type !== "statement") this.#builder.add(event);
  }

  history(): RunHistory {
    return withJourneyJudge(this.#builder.build());
  }

  /** `scenarios` is a subset of the scenarios in `history`. */
  judged(history: RunHistory, scenarios: readonly History[]): readonly ScenarioVerdict[] {
    return judgeScenarios({ ...history, scenarios }, invariants, this.#exhaustion);
  }
}
