/**
 * Simulates Stripe after each `setup` request: the customer pays, and the events arrive in order. The next step and the
 * operation then find a paid order.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type SendOptions, sendOnce } from "../../../http/burst/send-once.ts";
import { lowerCased } from "../../../http/headers.ts";
import type { News, NewsFeed, StripeEvent } from "../../../service/mocks/news-feed.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { isDone } from "./caller-request.ts";
import { paidAfter, returnRequest, type Visit } from "./customer.ts";

/**
 * The most webhook events to deliver in a row. This ends a loop in which the handler calls Stripe and so causes further
 * events.
 */
export const EVENTS_MAX = 60;
/**
 * The pauses before redeliveries. Stripe retries for days; these are long enough for a short lease on an event to
 * expire.
 */
const PAUSES_MS = [0, 100, 400, 1_500];
const PAID_IDS = /\b(pi|ch|sub|in)_[0-9a-f]{12,}/g;

export class SetupEvents {
  /** If this returns true, the event is not delivered to the target. */
  takes: (event: StripeEvent) => boolean = () => false;
  /** Event types that the target kept refusing although they came in order. They are not redelivered, to save time. */
  readonly #unwanted = new Set<string>();
  readonly #feed: NewsFeed;

  constructor(feed: NewsFeed) {
    this.#feed = feed;
  }

  /**
   * Wraps `send`, so that the customer pays and Stripe's events are delivered after the request. `onPaid` gets the ids
   * of the new payments and subscriptions.
   */
  after(
    send: typeof sendOnce,
    browser: () => Pick<Visit, "cookies" | "callerHeaders">,
    onPaid?: (ids: string) => void,
  ): typeof sendOnce {
    let ofFailedTry: readonly News[] = [];
    return (url, request, options) => {
      const news: News[] = [];
      const collect = (one: News, call: SeenCall): void => void (isOfSetup(call) && news.push(one));
      return this.#feed.during(collect, async () => {
        const outcome = await send(url, request, options);
        // A request may fail after its call. Stripe then replays that call for the retry, and creates nothing new.
        if (news.length === 0) news.push(...ofFailedTry);
        ofFailedTry = news;
        if (outcome.kind !== "responded" || !isDone(outcome)) return outcome;
        ofFailedTry = [];
        const paid = paidAfter(
          outcome.body.text,
          news.flatMap(({ payments }) => payments),
        );
        onPaid?.(
          paid.flatMap(({ events }) => events.flatMap((one) => one.request().body.match(PAID_IDS) ?? [])).join(" "),
        );
        news.push(...paid.map(({ events, sequels }) => ({ events, payments: [], sequels })));
        await this.#deliver(news, url, options);
        for (const { back } of paid) {
          if (back === null) continue;
          const visit = { ...browser(), request, response: outcome };
          const headers = { ...lowerCased(visit.callerHeaders), ...back.headers };
          await sendOnce(url, returnRequest({ ...back, headers }, visit), options);
        }
        await this.#deliver(news, url, options);
        return outcome;
      });
    };
  }

  /** Delivers the queued events in order, and then retries those that the service refused. */
  async #deliver(news: News[], url: URL, options: SendOptions): Promise<void> {
    const refused = new Map<string, StripeEvent>();
    const send = async (event: StripeEvent): Promise<void> => {
      const outcome = await sendOnce(url, event.request(), options);
      if (outcome.kind === "responded" && outcome.status < 300) refused.delete(event.id);
      else refused.set(event.id, event);
    };
    let [sent, isClean] = [0, true];
    for (let next = news.shift(); next !== undefined && sent < EVENTS_MAX; next = news.shift()) {
      for (const event of next.events) {
        sent += 1;
        if (this.takes(event)) isClean = false;
        else await send(event);
      }
    }
    for (const ms of PAUSES_MS) {
      const due = [...refused.values()].filter(({ type }) => !this.#unwanted.has(type));
      if (due.length === 0) break;
      await sleep(ms, undefined, { signal: options.signal });
      for (const event of due) await send(event);
    }
    if (isClean) for (const { type } of refused.values()) this.#unwanted.add(type);
  }
}

/** Filters out calls of other scenarios, which may have requests in flight at the same time. */
function isOfSetup({ guess }: SeenCall): boolean {
  return guess?.owner.isSetup ?? true;
}
