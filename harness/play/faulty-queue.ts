/** Which faulty copy plays which scenario next. */
import { setTimeout as sleep } from "node:timers/promises";
import type { StageName } from "../model/run/event.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { Progress } from "./progress.ts";
import type { Stage } from "./stage.ts";

/** Only this copy has links, because Toxiproxy costs every statement time. */
export const LINKED_STAGE: StageName = "faulty-1";

const LOOK_EVERY_MS = 50;

export interface Turn {
  readonly stage: Stage;
  readonly scenario: Scenario;
}

export class FaultyQueue {
  readonly #waiting: Scenario[];
  readonly #needsToxiproxy: (turn: Turn) => boolean;

  constructor(scenarios: readonly Scenario[], needsToxiproxy: (turn: Turn) => boolean) {
    this.#needsToxiproxy = needsToxiproxy;
    this.#waiting = scenarios.filter(({ faulty }) => faulty).sort((one, other) => rankOf(one) - rankOf(other));
  }

  /** The turns of one copy. `until`: no scenario begins after this time, by the clock of `performance.now`. */
  async *turnsOf(given: Stage, until: number, progress: Progress): AsyncIterable<Turn> {
    const stage = yield* this.#untilLinked(given, until, progress);
    yield* this.#take(stage, ({ usesLinks }) => !usesLinks || stage.name === LINKED_STAGE);
  }

  /** The turns while Toxiproxy is fetched. Returns the stage with its links, if they are needed and come in time. */
  async *#untilLinked(stage: Stage, until: number, progress: Progress): AsyncGenerator<Turn, Stage> {
    const { lateLinks } = stage.running;
    if (lateLinks === undefined) return stage;
    let isFetching = true;
    const stop = (): void => {
      isFetching = false;
    };
    // `open` throws what went wrong.
    lateLinks.fetching.then(stop, stop);
    yield* this.#take(stage, ({ usesLinks }) => isFetching && !usesLinks);
    if (!this.#waiting.some((scenario) => this.#needsToxiproxy({ stage, scenario }))) return stage;
    if (isFetching) progress.step("the faults of the network wait for Toxiproxy");
    while (isFetching && performance.now() <= until) await sleep(LOOK_EVERY_MS, undefined, { signal: stage.signal });
    return isFetching ? stage : { ...stage, running: await lateLinks.open() };
  }

  *#take(stage: Stage, canPlay: (scenario: Scenario) => boolean): Iterable<Turn> {
    for (;;) {
      const scenario = this.#waiting.find(canPlay);
      if (scenario === undefined) return;
      this.#waiting.splice(this.#waiting.indexOf(scenario), 1);
      yield { stage, scenario };
    }
  }
}

/**
 * Orders come first, since they need whole connections. Long scenarios come last: the others need requests that feel
 * nothing of an earlier fault. Among the long ones, those with links come first, since only one copy can play them.
 */
function rankOf({ usesGate, isLong, usesLinks, exercises }: Scenario): number {
  if (usesGate) return 0;
  if (!isLong || exercises.includes("unrelated-keys-are-unaffected")) return 1;
  return usesLinks ? 2 : 3;
}
