/**
 * Passes the events and payments that calls create ("news") to the runner. Events without a listener are never sent.
 */

import { SerialQueue } from "../../core/serial-queue.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import type { SeenCall } from "./seen-call.ts";

export interface News {
  /** The webhook events, oldest first. */
  readonly events: readonly StripeEvent[];
  readonly payments: readonly OpenPayment[];
  /** The possible later changes of each subscription that the call started. */
  readonly sequels: readonly Sequel[];
}

export interface StripeEvent {
  readonly id: string;
  readonly type: string;
  readonly objectId: string;
  /** Builds the webhook request with a fresh signature. `changes` overrides fields of the event. */
  request(changes?: object): HttpRequest;
}

/** A payment that waits for the customer. A cancellation in the billing portal counts too, and `pay` confirms it. */
export interface OpenPayment {
  /** The customer can pay only if the target has passed this secret on. Null for a session, which needs none. */
  readonly clientSecret: string | null;
  /** The customer pays. Returns null if the payment is no longer open. */
  pay(): Paid | null;
  /** The customer never pays, and the Checkout Session expires. Returns no events unless this is an open session. */
  abandon(): readonly StripeEvent[];
  /**
   * The customer gets a subscription to the same prices through Stripe's dashboard, and the session stays open. Returns
   * null unless this is an open subscription session with a customer.
   */
  elsewhere(): Paid | null;
}

export interface Paid {
  readonly events: readonly StripeEvent[];
  /** The request that the browser sends to the target after paying, or null. */
  readonly back: HttpRequest | null;
  /** The possible later changes of each subscription that the customer started or changed. */
  readonly sequels: readonly Sequel[];
}

/** A later change that Stripe can make to a subscription without a call from the service. */
export interface Sequel {
  readonly name: "renewal" | "cancellation";
  /** Applies the change. Returns no events if the subscription has ended or is not set to renew. */
  happen(): readonly StripeEvent[];
}

/** The mock waits for the listener before it responds to the call. */
type Listener = (news: News, call: SeenCall) => void | Promise<void>;

export class NewsFeed {
  /** The default listener, which is used outside `during`. */
  otherwise: Listener | null = null;
  #listener: Listener | null = null;
  readonly #queue = new SerialQueue();

  async publish(news: News, call: SeenCall): Promise<void> {
    const count = news.events.length + news.payments.length + news.sequels.length;
    if (count > 0) await (this.#listener ?? this.otherwise)?.(news, call);
  }

  /**
   * Installs `listener` while `work` runs. Calls of this method are queued, so each listener gets only the events of
   * its own work.
   */
  during<Value>(listener: Listener, work: () => Promise<Value>): Promise<Value> {
    return this.#queue.run(() => {
      this.#listener = listener;
      return work().finally(() => {
        this.#listener = null;
      });
    });
  }
}
