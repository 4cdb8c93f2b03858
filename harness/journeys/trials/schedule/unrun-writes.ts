/**
 * With `--since`, tracks which newly added function calls in the service's code run, over all journeys. It reports the
 * new code that may write data, and that never ran.
 */

import type { CoveredRecording, NewWrites, Selection } from "../../../model/target/selection.ts";
import { newCallsOf } from "../../../model/target/target.ts";
import { CallWatch } from "../../../service/hooks/call-watch.ts";
import type { JourneyContext } from "../../journey-context.ts";
import type { RouteCensus } from "../../record/routes/route-census.ts";

/**
 * How often to save which of the newly added function calls have run. If Idemproof is killed between two saves, a
 * resumed run may wrongly report that the latest calls never ran.
 */
const SAVE_EVERY_MS = 500;

export class UnrunWrites implements Disposable {
  readonly #service: JourneyContext;
  readonly #census: RouteCensus;
  readonly #watch: CallWatch | undefined;
  readonly #timer: NodeJS.Timeout | undefined;
  #journeysLeft: number;
  #recording: CoveredRecording | undefined;
  #writes: NewWrites | undefined;
  #saved = 0;

  constructor(service: JourneyContext, journeys: number, census: RouteCensus) {
    this.#census = census;
    const newCalls = newCallsOf(service.target);
    this.#service = service;
    this.#journeysLeft = journeys;
    this.#watch = newCalls && CallWatch.of(newCalls);
    this.#watch?.addRan(service.progressLog?.earlier.ranCalls ?? []);
    this.#timer = this.#watch && setInterval(() => this.#save(), SAVE_EVERY_MS).unref();
  }

  /** Adds a journey's recording. Its `coverage` and `sent` already include the data of earlier journeys. */
  add(recording: CoveredRecording): void {
    const [watch, earlier] = [this.#watch, this.#recording];
    if (watch === undefined) return;
    // Do not copy the first recording, because a cache uses that object as the key for its analysis.
    this.#recording = earlier ? joined(earlier, recording) : recording;
    this.#journeysLeft -= 1;
    // Wait for the last journey before listing the new code that may write and never ran. Any journey may still run
    // that code, or show that it writes data.
    if (this.#journeysLeft > 0) return;
    this.#writes = this.#service.target.since?.newCalls?.writesAfter(this.#recording, watch.runs);
    watch.keepOnly(this.#writes?.ids ?? []);
  }

  /**
   * The new code that may write but has not run, and the changed files in which Idemproof cannot see what ran. It is
   * empty until the last journey is recorded.
   */
  get left(): Pick<Selection, "unrunWrites" | "unwatched"> {
    return (this.#watch && this.#writes?.leftAfter(this.#watch.runs, this.#census.unreached)) ?? {};
  }

  /** Adds the calls that have run in a worker. */
  addRan(ids: readonly number[]): void {
    this.#watch?.addRan(ids);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#save();
  }

  #save(): void {
    const ran = [...(this.#watch?.runs.ran ?? [])];
    if (ran.length > this.#saved) this.#service.progressLog?.append([{ type: "calls", ran }]);
    this.#saved = ran.length;
  }
}

function joined(earlier: CoveredRecording, latest: CoveredRecording): CoveredRecording {
  return {
    ...latest,
    requests: [...earlier.requests, ...latest.requests],
    isLog: (table) => latest.isLog(table) || earlier.isLog(table),
  };
}
