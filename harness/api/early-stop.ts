/** Judges what `explore` has recorded so far, so that it does not search for minutes after it has found a violation. */
import { invariants } from "../judge/invariants/list.ts";
import { judgeScenarios, weight } from "../judge/judge.ts";
import type { Event } from "../model/run/event.ts";
import type { EarlyStop } from "../model/run/interleaving.ts";
import type { Violation } from "../model/run/invariant.ts";
import { historyOf } from "../recording/history-builder.ts";
import { orderOf } from "../report/reported-interleaving.ts";

/** Judging takes at most a twentieth of the time, however long the history gets. */
const PAUSE = { ms: 5_000, factor: 20 };

export class ViolationWatch implements EarlyStop<Event> {
  /** The first look, on the clock of `performance.now()`. */
  readonly #firstAt: () => number;
  readonly #events: Event[] = [];
  #nextAt = 0;
  hasSeenViolation = false;

  constructor(firstAt: () => number) {
    this.#firstAt = firstAt;
  }

  /** The judge does not read statements, which are most of the events. */
  readonly onEvent = (event: Event): void => {
    if (event.type !== "statement") this.#events.push(event);
  };

  isDue(): boolean {
    return performance.now() >= Math.max(this.#firstAt(), this.#nextAt);
  }

  hasFailed(reading: Event | null): boolean {
    const from = performance.now();
    const history = historyOf(reading === null ? this.#events : [...this.#events, reading]);
    this.hasSeenViolation = judgeScenarios(history, invariants)
      .flatMap(({ findings }) => findings.filter((finding) => weight(finding) === "fail"))
      .some(
        ({ verdict, history: scenario }) =>
          verdict.result === "fail" &&
          verdict.violations.some((one) => isFinal(one) && orderOf(scenario, one) !== null),
      );
    this.#nextAt = performance.now() + Math.max(PAUSE.ms, PAUSE.factor * (performance.now() - from));
    return this.hasSeenViolation;
  }
}

/** An effect that is missing now, or a key that is still in progress, can be there at the end. */
function isFinal({ harm }: Violation): boolean {
  return harm !== "lost" && harm !== "stuck";
}
