/** Distinguishes a target that no longer responds from one that is only slow. */
import { sendOnce } from "../../../http/burst/send-once.ts";
import type { Micros, Outcome } from "../../../model/target/operation.ts";
import type { Stage } from "../stage.ts";

/**
 * After this many consecutive requests without a response, the service's `ready` endpoint is checked. A timeout counts
 * as `TIMEOUT_WEIGHT` requests, because it takes longer.
 */
const SUSPECT_WEIGHT = 60;
const TIMEOUT_WEIGHT = 20;
/** The timeout for `ready`, as a multiple of the usual one. The request may be queued behind those that timed out. */
const READY_TIMEOUTS = 3;
/**
 * Unless `ready` also fails, the target counts as lost only after this many more consecutive attempts get no response.
 */
const CHANCES = 2;

const SILENT = "the service no longer responds: the last attempts in a row got no response";

export class Liveness {
  readonly #stage: Stage;
  #weight = 0;
  #chances = CHANCES;
  #checkedAt: Micros = -Infinity;
  #lastSentAt: Micros = -Infinity;
  /** The error message if the target has stopped responding, and otherwise null. */
  loss: string | null = null;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  noteResponse(): void {
    this.#weight = 0;
    this.#chances = CHANCES;
    this.loss = null;
    this.#stage.state.respondedAt = this.#stage.now();
  }

  /** Records an attempt that got no response although no fault explains it. */
  noteSilence(outcome: Outcome, sentAt: Micros): void {
    const reason = outcome.kind === "indeterminate" ? outcome.reason : null;
    if (reason === "aborted" || (reason === "timeout" && this.#hasRespondedSince(sentAt))) return;
    this.#weight += reason === "timeout" ? TIMEOUT_WEIGHT : 1;
    this.#lastSentAt = Math.max(this.#lastSentAt, sentAt);
  }

  /** Call this method after attempts have ended. Concurrent attempts together use up only one of the `CHANCES`. */
  async check(): Promise<void> {
    const { now, target, signal } = this.#stage;
    if (this.loss !== null || this.#weight < SUSPECT_WEIGHT || this.#lastSentAt < this.#checkedAt) return;
    const askedAt = now();
    this.#checkedAt = askedAt;
    const ready = target.file.start?.ready;
    const isDown = ready !== undefined && !(await this.#responds(ready));
    if (signal.aborted || this.#hasRespondedSince(askedAt)) return;
    if (isDown) this.loss = `${SILENT}, and neither did ${ready}`;
    else if (this.#chances > 0) this.#chances -= 1;
    else
      this.loss = `${SILENT}${ready === undefined ? "" : `, although ${ready} did`}. If it is only slow, set --timeout`;
  }

  #hasRespondedSince(at: Micros): boolean {
    return this.#stage.state.respondedAt > at;
  }

  async #responds(ready: string): Promise<boolean> {
    const { running, timeoutMs, signal } = this.#stage;
    const [method = "GET", path = "/"] = ready.split(" ");
    const options = { timeoutMs: READY_TIMEOUTS * timeoutMs, signal };
    const asked = await Promise.allSettled(
      running.urls.map((url) => sendOnce(url, { method, path, headers: {}, body: "" }, options)),
    );
    return asked.some((one) => one.status === "fulfilled" && one.value.kind === "responded");
  }
}
