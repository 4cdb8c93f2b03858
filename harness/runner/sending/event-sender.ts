/** Delivers Stripe's events to the target, and delivers refused ones again. */
import { setTimeout as sleep } from "node:timers/promises";
import { type SendOptions, sendOnce } from "../../burst/send-once.ts";
import type { StripeEvent } from "../../environment/dependencies/news-feed.ts";
import type { Outcome } from "../../model/target/operation.ts";

/** Stripe tries for days. These pauses outlast a short lease on an event. */
const PAUSES_MS = [0, 100, 400, 1_500];

export interface Refusal {
  readonly event: StripeEvent;
  readonly outcome: Outcome;
}

export class EventSender {
  readonly #urls: readonly URL[];
  readonly #options: SendOptions;
  /** Types that the target refused to the end in their clean order. Waiting for them again would only cost time. */
  readonly #unwanted: Set<string>;
  readonly #refused = new Map<string, Refusal>();

  constructor(urls: readonly URL[], options: SendOptions, unwanted = new Set<string>()) {
    this.#urls = urls;
    this.#options = options;
    this.#unwanted = unwanted;
  }

  async send(event: StripeEvent, replica = 0): Promise<void> {
    const url = this.#urls[replica % this.#urls.length];
    if (url === undefined) throw new Error("the service has no URL");
    const outcome = await sendOnce(url, event.request(), this.#options);
    if (outcome.kind === "responded" && outcome.status < 300) this.#refused.delete(event.id);
    else this.#refused.set(event.id, { event, outcome });
  }

  /** Resolves to what the target still refuses. `isClean`: the events came in their order, and nothing else did. */
  async sendRefused(isClean: boolean): Promise<readonly Refusal[]> {
    for (const [round, ms] of PAUSES_MS.entries()) {
      const due = [...this.#refused.values()].filter(({ event }) => !this.#unwanted.has(event.type));
      if (due.length === 0) break;
      await sleep(ms, undefined, { signal: this.#options.signal });
      for (const { event } of due) await this.send(event, round);
    }
    const left = [...this.#refused.values()];
    if (isClean) for (const { event } of left) this.#unwanted.add(event.type);
    return left;
  }
}
