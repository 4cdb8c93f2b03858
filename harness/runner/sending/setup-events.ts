/**
 * What follows each request of a `setup` at Stripe: the customer pays, and the events arrive in their order. So the next
 * step, and the operation, find a paid order.
 */
import { type SendOptions, sendOnce } from "../../burst/send-once.ts";
import type { News, NewsFeed, StripeEvent } from "../../environment/dependencies/news-feed.ts";
import type { SeenCall } from "../../environment/dependencies/seen-call.ts";
import { lowerCased } from "./attempt-headers.ts";
import { isDone } from "./caller-request.ts";
import { paidAfter, returnRequest, type Visit } from "./customer.ts";
import { EventSender } from "./event-sender.ts";

/** A receiver may call Stripe, which makes further events. This limit ends a loop. */
export const EVENTS_MAX = 60;
const PAID_IDS = /\b(pi|ch|sub|in)_[0-9a-f]{12,}/g;

export class SetupEvents {
  /** Keeps an event from the target, if it returns true. */
  takes: (event: StripeEvent) => boolean = () => false;
  /** As `EventSender` keeps them. */
  readonly unwanted = new Set<string>();
  readonly #feed: NewsFeed;

  constructor(feed: NewsFeed) {
    this.#feed = feed;
  }

  /** `onPaid` gets the ids of the payments and subscriptions that the customer has made. */
  after(
    send: typeof sendOnce,
    browser: () => Pick<Visit, "cookies" | "callerHeaders">,
    onPaid?: (ids: string) => void,
  ): typeof sendOnce {
    return (url, request, options) => {
      const news: News[] = [];
      const collect = (one: News, call: SeenCall): void => void (isOfSetup(call) && news.push(one));
      return this.#feed.during(collect, async () => {
        const outcome = await send(url, request, options);
        if (outcome.kind !== "responded" || !isDone(outcome)) return outcome;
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

  async #deliver(news: News[], url: URL, options: SendOptions): Promise<void> {
    const sender = new EventSender([url], options, this.unwanted);
    let [sent, isClean] = [0, true];
    for (let next = news.shift(); next !== undefined && sent < EVENTS_MAX; next = news.shift()) {
      for (const event of next.events) {
        sent += 1;
        if (this.takes(event)) isClean = false;
        else await sender.send(event);
      }
    }
    await sender.sendRefused(isClean);
  }
}

/** Another scenario may have a request in flight meanwhile. */
function isOfSetup({ guess }: SeenCall): boolean {
  return guess?.owner.isSetup ?? true;
}
