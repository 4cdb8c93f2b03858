/** Hands what calls have caused to the runner. Events that no listener takes are never sent. */
import type { HttpRequest } from "../../model/target/operation.ts";
import type { SeenCall } from "./seen-call.ts";

export interface News {
  /** In the order in which they happened. */
  readonly events: readonly StripeEvent[];
  readonly payments: readonly OpenPayment[];
}

export interface StripeEvent {
  readonly id: string;
  readonly type: string;
  readonly objectId: string;
  /** Each delivery is signed anew. `changes` replace fields of the event. */
  request(changes?: object): HttpRequest;
}

export interface OpenPayment {
  /** The customer can pay only if the target has passed this on. Null: a Checkout Session, which needs nothing. */
  readonly clientSecret: string | null;
  /** Null: it no longer waits for the customer. */
  pay(): Paid | null;
}

export interface Paid {
  readonly events: readonly StripeEvent[];
  /** What the browser then sends to the target. Null: nothing. */
  readonly back: HttpRequest | null;
}

/** The response of the call waits for it. */
type Listener = (news: News, call: SeenCall) => void | Promise<void>;

export class NewsFeed {
  /** It gets the news while no `during` does. */
  otherwise: Listener | null = null;
  #listener: Listener | null = null;
  #turn: Promise<unknown> = Promise.resolve();

  async publish(news: News, call: SeenCall): Promise<void> {
    if (news.events.length + news.payments.length > 0) await (this.#listener ?? this.otherwise)?.(news, call);
  }

  /** Listens while `work` runs. Listeners take turns, so that each gets only the news of its own work. */
  during<Value>(listener: Listener, work: () => Promise<Value>): Promise<Value> {
    const done = this.#turn.then(() => {
      this.#listener = listener;
      return work().finally(() => {
        this.#listener = null;
      });
    });
    this.#turn = done.catch(() => undefined);
    return done;
  }
}
