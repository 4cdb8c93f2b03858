/** Starts the thread that judges a load, and talks to it. */
import { Worker } from "node:worker_threads";
import { messageOf } from "../../core/fail.ts";
import { knownTokens, listenForTokens } from "../../model/target/tokens.ts";
import { type Findings, gapOf } from "./findings.ts";
import type { JudgeSettings } from "./window-judge.ts";

export type ToJudge =
  | { readonly type: "begin"; readonly firstMarker: string }
  | { readonly type: "closed"; readonly window: number }
  | { readonly type: "token"; readonly token: string }
  | { readonly type: "finish"; readonly lastMarker: string | null; readonly isHurried: boolean };

export type FromJudge =
  | { readonly type: "watching" | "ready" }
  | {
      readonly type: "progress";
      readonly duplicated: number;
      readonly hasViolations: boolean;
      readonly reasonToStop: string | null;
    }
  | { readonly type: "finished"; readonly findings: Findings };

/** A small young generation keeps the memory of a short load and of a soak alike. */
const YOUNG_GENERATION_MIB = 8;

export class JudgeThread implements AsyncDisposable {
  /** What it has found so far. */
  progress = { duplicated: 0, hasViolations: false };
  /** Resolves when the thread has opened its change streams, or has failed. */
  readonly watching: Promise<unknown>;
  readonly #worker: Worker;
  readonly #findings: Promise<Findings>;

  /** `onStop`: the load must end, for this reason. */
  constructor(settings: JudgeSettings, onStop: (reason: string) => void) {
    const worker = new Worker(new URL("./judge-worker.js", import.meta.url), {
      workerData: settings,
      transferList: settings.watch?.calls ? [settings.watch.calls.port] : [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    this.#worker = worker;
    // The ground truth may repeat a token, and the thread writes it into the histories.
    const tell = (token: string): void => worker.postMessage({ type: "token", token } satisfies ToJudge);
    knownTokens().forEach(tell);
    worker.once(
      "exit",
      listenForTokens((news) => "token" in news && tell(news.token)),
    );
    this.#findings = new Promise((resolve, reject) => {
      worker.on("message", (message: FromJudge) => {
        if (message.type === "finished") resolve(message.findings);
        if (message.type !== "progress") return;
        this.progress = message;
        if (message.reasonToStop !== null) onStop(message.reasonToStop);
      });
      worker.on("error", (error) => {
        // An error from another thread keeps its name, but not its class. A full disk is no bug either.
        if (error.name !== "Failure" && !("syscall" in error)) return reject(error);
        const reason = `the judge failed: ${messageOf(error)}`;
        onStop(reason);
        resolve(gapOf(reason));
      });
    });
    this.#findings.catch((error: unknown) => onStop(`the judge failed: ${messageOf(error)}`));
    this.watching = this.#nextMessage();
  }

  /** Resolves when the thread has tried its queries. `firstMarker`: of a plain operation that the service has acknowledged. */
  begin(firstMarker: string): Promise<unknown> {
    this.#worker.postMessage({ type: "begin", firstMarker } satisfies ToJudge);
    return this.#nextMessage();
  }

  #nextMessage(): Promise<unknown> {
    return Promise.race([new Promise((resolve) => this.#worker.once("message", resolve)), this.#findings]);
  }

  add(window: number): void {
    this.#worker.postMessage({ type: "closed", window } satisfies ToJudge);
  }

  /** Call it after the last `add`. `isHurried`: do not wait for late effects. Rejects after a bug. */
  finish(lastMarker: string | null, isHurried: boolean): Promise<Findings> {
    this.#worker.postMessage({ type: "finish", lastMarker, isHurried } satisfies ToJudge);
    return this.#findings;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}
