/**
 * Starts and controls the worker thread that judges a load. Keeps a copy of the latest findings, so that the load can
 * report even if the thread does not finish.
 */

import { Worker } from "node:worker_threads";
import { messageOf } from "../../core/fail.ts";
import type { GroundTruthReading } from "../../model/run/event.ts";
import { knownTokens, listenForTokens } from "../../model/target/tokens.ts";
import { type Deadline, TIME_IS_OVER } from "../deadline.ts";
import type { OperationSpan, Traffic } from "../operation-span.ts";
import type { Findings } from "./findings.ts";
import type { FromJudge, JudgeEnding, ToJudge } from "./judge-messages.ts";
import { JudgeProgress } from "./judge-progress.ts";
import type { JudgeSettings } from "./window-judge.ts";

/**
 * Limits V8's young generation, where most objects of a window are collected. A soak test then needs as much memory as
 * a short load.
 */
const YOUNG_GENERATION_MIB = 24;

export class JudgeThread implements AsyncDisposable {
  readonly progress = new JudgeProgress();
  /** Resolves when the thread has opened its change streams, or has failed. */
  readonly watching: Promise<unknown>;
  readonly #worker: Worker;
  readonly #deadline: Deadline;
  readonly #exited: Promise<unknown>;
  /** Resolves to a string with the reason if the judge has failed. */
  readonly #result: Promise<Findings | string>;

  /** `onStop` is called with a reason when the load must end. */
  constructor(settings: JudgeSettings, deadline: Deadline, onStop: (reason: string) => void) {
    const worker = new Worker(new URL("./judge-worker.js", import.meta.url), {
      workerData: settings,
      transferList: settings.watch?.calls ? [settings.watch.calls.port] : [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    this.#worker = worker;
    this.#deadline = deadline;
    this.#exited = new Promise((resolve) => worker.once("exit", resolve));
    // Tells the thread which tokens to redact. The effects may contain one, and the thread writes them into the
    // histories.
    for (const token of knownTokens()) this.#tell({ type: "token", token });
    worker.once(
      "exit",
      listenForTokens((news) => "token" in news && this.#tell({ type: "token", token: news.token })),
    );
    this.#result = new Promise((resolve, reject) => {
      worker.on("message", (message: FromJudge) => {
        if (message.type === "finished") resolve(message.findings);
        else if (message.type === "overwhelmed") onStop(message.reason);
        else this.progress.note(message);
      });
      worker.on("error", (error) => {
        const reason = `the judge failed: ${messageOf(error)}`;
        onStop(reason);
        // A `Failure` or a system error such as a full disk is not a bug. Checks the name, because an error from
        // another thread loses its class.
        if (error.name === "Failure" || "syscall" in error) resolve(reason);
        else reject(error);
      });
    });
    this.watching = this.#message("watching");
  }

  /**
   * Resolves when the thread has tried its queries. `firstMarker` belongs to a plain operation that the service has
   * acknowledged.
   */
  begin(firstMarker: string): Promise<unknown> {
    this.#tell({ type: "begin", firstMarker });
    return this.#message("ready");
  }

  add(window: number, span: OperationSpan): void {
    this.progress.expect(window, span);
    this.#tell({ type: "closed", window });
  }

  /**
   * Tells the judge that the traffic has ended, so it may use the whole machine. Call this again if the deadline moves.
   */
  announceEnd(ending: JudgeEnding): void {
    this.progress.measureFromNow();
    this.#tell({ type: "ending", ...ending });
  }

  /**
   * Call this after the last `add`. Rejects on an internal error. `listed` has the effects, if the thread does not read
   * them itself.
   */
  async finish(lastMarker: string | null, traffic: Traffic, listed?: GroundTruthReading): Promise<Findings> {
    this.#tell({ type: "finish", lastMarker, listed });
    const result = await this.#deadline.within("judge", this.#result);
    this.#tell({ type: "stop" });
    if (result === TIME_IS_OVER) return this.progress.cutShort(this.progress.delayAt(this.#deadline), traffic);
    return typeof result === "string"
      ? this.progress.cutShort(result, traffic)
      : this.progress.completed(result, traffic);
  }

  #tell(message: ToJudge): void {
    this.#worker.postMessage(message);
  }

  #message(type: FromJudge["type"]): Promise<unknown> {
    const arrival = new Promise<void>((resolve) => {
      this.#worker.on("message", (message: FromJudge) => message.type === type && resolve());
    });
    return Promise.race([arrival, this.#result]);
  }

  /** The thread closes its change streams first, so that it leaves nothing in the database. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#tell({ type: "stop" });
    await this.#deadline.within("shutdown", this.#exited);
    void this.#worker.terminate();
  }
}
