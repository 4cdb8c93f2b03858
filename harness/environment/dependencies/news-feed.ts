/** Hands what calls have caused to the runner. Events that no listener takes are never sent. */
import type { HttpRequest } from "../../model/target/operation.ts";
import { SerialQueue } from "../serial-queue.ts";
import type { SeenCall } from "./seen-call.ts";

export interface News {
  /** In the order in which they happened. */
  readonly events: readonly StripeEvent[];
  readonly payments: readonly OpenPayment[];
  /** Of each subscription that the call has started. */
  readonly sequels: readonly Sequel[];
}

export interface StripeEvent {
  readonly id: string;
  readonly type: string;
  readonly objectId: string;
  /** Each delivery is signed anew. `changes` replace fields of the event. */
  request(changes?: object): HttpRequest;
}

/** What waits for the customer. A cancellation in the billing portal counts too: `pay` confirms it. */
export interface OpenPayment {
  /** The customer can pay only if the target has passed this on. Null: a session, which needs nothing. */
  readonly clientSecret: string | null;
  /** Null: it no longer waits for the customer. */
  pay(): Paid | null;
  /** The customer never pays, and the Checkout Session expires. Empty: it is no open session. */
  abandon(): readonly StripeEvent[];
  /**
   * The customer gets a subscription to the same prices from Stripe's dashboard, and the session stays open.
   * Null: it is no open session for a subscription, or it names no customer.
   */
  elsewhere(): Paid | null;
}

export interface Paid {
  readonly events: readonly StripeEvent[];
  /** What the browser then sends to the target. Null: nothing. */
  readonly back: HttpRequest | null;
  /** Of each subscription that the customer has started or changed. */
  readonly sequels: readonly Sequel[];
}

/** What may later happen to a subscription at Stripe, without a call of the target. */
export interface Sequel {
  readonly name: "renewal" | "cancellation";
  /** Changes the objects. Empty: the subscription has ended, or is not to be renewed. */
  happen(): readonly StripeEvent[];
}

/** The response of the call waits for it. */
type Listener = (news: News, call: SeenCall) => void | Promise<void>;

export class NewsFeed {
  /** It gets the news while no `during` does. */
  otherwise: Listener | null = null;
  #listener: Listener | null = null;
  readonly #queue = new SerialQueue();

  async publish(news: News, call: SeenCall): Promise<void> {
    const count = news.events.length + news.payments.length + news.sequels.length;
    if (count > 0) await (this.#listener ?? this.otherwise)?.(news, call);
  }

  /** Listens while `work` runs. Listeners take turns, so that each gets only the news of its own work. */
  during<Value>(listener: Listener, work: () => Promise<Value>): Promise<Value> {
    return this.#queue.run(() => {
      this.#listener = listener;
      return work().finally(() => {
        this.#listener = null;
      });
    });
  }
}
