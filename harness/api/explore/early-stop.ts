/** Judges the events of `explore` during the run, so that the search stops soon after the first violation. */

import { weight } from "../../model/judging/check.ts";
import type { Event } from "../../model/run/event.ts";
import type { EarlyStop } from "../../model/run/interleaving.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { orderOf } from "../../report/reported-interleaving.ts";
import { RecordSoFar } from "../run/record-so-far.ts";

/** The pause between checks. Judging takes at most a twentieth of the time, however long the history gets. */
const PAUSE = { ms: 5_000, factor: 20 };

export class ViolationWatch implements EarlyStop<Event> {
  /** The time of the first check, on the clock of `performance.now()`. */
  readonly #firstAt: () => number;
  readonly #record = new RecordSoFar();
  #nextAt = 0;
  hasSeenViolation = false;

  constructor(firstAt: () => number) {
    this.#firstAt = firstAt;
  }

  readonly onEvent = (event: Event): void => this.#record.add(event);

  isDue(): boolean {
    return performance.now() >= Math.max(this.#firstAt(), this.#nextAt);
  }

  hasFailed(reading: Event | null): boolean {
    const from = performance.now();
    if (reading !== null) this.#record.add(reading);
    const history = this.#record.history();
    this.hasSeenViolation = this.#record
      .judged(history, history.scenarios)
      .flatMap(({ checks }) => checks.filter((check) => weight(check) === "fail"))
      .some(
        ({ verdict, history: scenario }) =>
          verdict.result === "fail" &&
          verdict.violations.some((one) => isFinal(one) && orderOf(scenario, one) !== null),
      );
    this.#nextAt = performance.now() + Math.max(PAUSE.ms, PAUSE.factor * (performance.now() - from));
    return this.hasSeenViolation;
  }
}

/** A missing effect or a stuck key is not final, because it can still resolve before the run ends. */
function isFinal({ harm }: Violation): boolean {
  return harm !== "lost" && harm !== "stuck";
}
