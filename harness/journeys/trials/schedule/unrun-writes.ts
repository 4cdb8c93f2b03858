/**
 * With `--since`, tracks which newly added function calls in the service's code run, over all journeys. It reports the
 * new code that may write data, and that never ran.
 */
import { CallWatch } from "../../../environment/lines/call-watch.ts";
import type { CoveredRecording, NewWrites, Selection } from "../../../model/target/selection.ts";
import type { Stage } from "../../../runner/stage.ts";
import type { RouteCensus } from "../../record/routes/route-census.ts";

/**
 * How often the list of executed new calls is saved. If Idemproof is killed, the latest entries are lost, so a resumed
 * run may report that those calls never ran.
 */
const SAVE_EVERY_MS = 500;

export class UnrunWrites implements Disposable {
  readonly #stage: Stage;
  readonly #census: RouteCensus;
  readonly #watch: CallWatch | undefined;
  readonly #timer: NodeJS.Timeout | undefined;
  #journeysLeft: number;
  #recording: CoveredRecording | undefined;
  #writes: NewWrites | undefined;
  #saved = 0;

  constructor(stage: Stage, journeys: number, census: RouteCensus) {
    this.#census = census;
    const { newCalls } = stage.target.since ?? {};
    this.#stage = stage;
    this.#journeysLeft = journeys;
    this.#watch = newCalls && CallWatch.of(newCalls);
    this.#watch?.addRan(stage.progressLog?.earlier.ranCalls ?? []);
    this.#timer = this.#watch && setInterval(() => this.#save(), SAVE_EVERY_MS).unref();
  }

  /** Adds a journey's recording. Its `coverage` and `sent` already include the data of earlier journeys. */
  add(recording: CoveredRecording): void {
    const [watch, earlier] = [this.#watch, this.#recording];
    if (watch === undefined) return;
    // For the first recording, keep the object itself and not a copy, because its analysis is cached for that object.
    this.#recording = earlier ? joined(earlier, recording) : recording;
    this.#journeysLeft -= 1;
    // Decide only after the last journey. Any journey may still run the new code, or show that a new call writes data.
    if (this.#journeysLeft > 0) return;
    this.#writes = this.#stage.target.since?.newCalls?.writesAfter(this.#recording, watch.runs);
    watch.keepOnly(this.#writes?.ids ?? []);
  }

  /**
   * The new code that may write but has not run, and the changed files in which Idemproof cannot see what ran. It is
   * empty until the last journey is recorded.
   */
  get left(): Pick<Selection, "unrunWrites" | "unwatched"> {
    return (this.#watch && this.#writes?.leftAfter(this.#watch.runs, this.#census.unreached)) ?? {};
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#save();
  }

  #save(): void {
    const ran = [...(this.#watch?.runs.ran ?? [])];
    if (ran.length > this.#saved) this.#stage.progressLog?.append([{ type: "calls", ran }]);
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
