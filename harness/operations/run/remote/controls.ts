/**
 * Sends control requests: valid requests with new keys. Only a rate limit should refuse them, so they show how the
 * limit behaves.
 */
import { burst } from "../../../http/burst/burst.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { StageParts } from "../stage-parts.ts";
import type { Meter, Write } from "./meter.ts";

export class Controls {
  readonly #meter: Meter;
  #count = 0;

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /** Builds one request per name, with the endpoint and user of the given write. Equal names get the same key. */
  async build(stage: StageParts, { attempt: { endpoint, caller } }: Write, names: readonly string[]) {
    this.#count += 1;
    const builder = new AttemptBuilder(stage, `rate-limit-${this.#count}`);
    const plans = names.map((operation) => ({ operation, endpoint, caller, replica: 0 }));
    await builder.prepare(plans);
    return plans.map((plan) => builder.build(plan));
  }

  /**
   * Waits until the rate limit allows the requests, and sends them together. With `isAlone`, no other request is sent
   * shortly before or with them.
   */
  async send(stage: StageParts, built: readonly BuiltAttempt[], isAlone = false): Promise<readonly Write[]> {
    const attempts = built.map(({ attempt }) => attempt);
    const writes = await this.#meter.admit(attempts, stage.signal, isAlone);
    await this.sendAdmitted(stage, built, writes);
    return writes;
  }

  async sendAdmitted(stage: StageParts, built: readonly BuiltAttempt[], writes: readonly Write[]): Promise<void> {
    const { running, timeoutMs, now, signal } = stage;
    await burst(
      built.map(({ request }) => ({ request, replica: 0, abortAfterMs: null })),
      { barrier: "last-body-byte", urls: running.urls, http2Urls: [], timeoutMs, now, signal },
      (index, { outcome }) => writes[index] && this.#meter.land(writes[index], outcome),
    );
  }
}
