/**
 * Holds the events and payments ("news") that a load's calls create, until their operation claims them. Many requests
 * are in flight, so they are matched by markers and ids, not by time.
 */
import type { HttpRequest } from "../../model/target/operation.ts";
import { isMarker, namesInText } from "./names.ts";
import type { News, OpenPayment, StripeEvent } from "./news-feed.ts";
import type { SeenCall } from "./seen-call.ts";

/** The values that are used to match calls to an operation. */
export interface Claim {
  /** The operation's marker, and the forms of its key. */
  readonly names: readonly string[];
  /** The operation's response. A call matches if the response contains the id that the call created. */
  readonly response: string;
  /**
   * Only calls up to this `Date.now()` time match. A later call comes from a job, and only some operations would find
   * it in time.
   */
  readonly untilMs: number;
}

export interface PlainEvent extends Pick<StripeEvent, "id" | "type" | "objectId"> {
  readonly dependency: string;
  readonly request: HttpRequest;
}

export interface PlainNews {
  readonly events: readonly PlainEvent[];
  readonly payments: readonly (Pick<OpenPayment, "clientSecret"> & { readonly number: number })[];
}

export interface PlainPaid {
  readonly events: readonly PlainEvent[];
  readonly back: HttpRequest | null;
}

export interface Unclaimed {
  readonly events: number;
  readonly payments: number;
}

type Call = Pick<SeenCall, "dependency" | "names" | "made" | "at">;

interface Held {
  readonly news: Pick<News, "events" | "payments">;
  readonly call: Call;
  readonly number: number;
  readonly atMs: number;
  /** The keys under which this entry is indexed. */
  readonly entries: readonly string[];
}

export class HeldNews {
  readonly #all = new Set<Held>();
  readonly #index = new Map<string, Set<Held>>();
  readonly #open = new Map<number, { readonly payment: OpenPayment; readonly call: Call }>();
  #unclaimed: Unclaimed = { events: 0, payments: 0 };
  #count = 0;

  add(news: Held["news"], call: Call): void {
    const markers = call.names.filter(isMarker);
    // Index by marker if the call has one, because operations may share an id, such as a customer's.
    const made = namesInText(call.made.id ?? "").map(asMade);
    const entries = markers.length > 0 ? markers : [...call.names, ...made];
    const held = { news, call, number: ++this.#count, atMs: Date.now(), entries };
    this.#all.add(held);
    for (const entry of entries) this.#index.set(entry, (this.#index.get(entry) ?? new Set()).add(held));
    this.#tally(news, 1);
  }

  /** Removes and returns an operation's events and payments, in the order of their calls. */
  take({ names, response, untilMs }: Claim): PlainNews {
    const entries = [...namesInText(names.join(" ")), ...namesInText(response).map(asMade)];
    const named = new Set(entries.flatMap((entry) => [...(this.#index.get(entry) ?? [])]));
    const own = [...named].filter(({ atMs }) => atMs <= untilMs).sort((one, other) => one.number - other.number);
    for (const held of own) {
      this.#remove(held);
      this.#tally(held.news, -1);
    }
    return {
      events: own.flatMap(({ news, call }) => plainEvents(news.events, call)),
      payments: own.flatMap(({ news, call }) =>
        news.payments.map((payment) => {
          this.#open.set(++this.#count, { payment, call });
          return { clientSecret: payment.clientSecret, number: this.#count };
        }),
      ),
    };
  }

  /** Pays the payment with this `number` from `take`. Returns null if the payment is no longer open. */
  pay(number: number): PlainPaid | null {
    const open = this.#open.get(number);
    this.#open.delete(number);
    const paid = open?.payment.pay();
    return open && paid ? { events: plainEvents(paid.events, open.call), back: paid.back } : null;
  }

  /** Counts what no operation has claimed, including entries that were dropped. */
  unclaimed(): Unclaimed {
    return this.#unclaimed;
  }

  /** `time` uses the same clock as `SeenCall.at`. */
  forgetBefore(time: number): void {
    for (const held of this.#all) if (held.call.at < time) this.#remove(held);
    for (const [number, { call }] of this.#open) if (call.at < time) this.#open.delete(number);
  }

  #remove(held: Held): void {
    this.#all.delete(held);
    for (const entry of held.entries) {
      const all = this.#index.get(entry);
      if (all?.delete(held) && all.size === 0) this.#index.delete(entry);
    }
  }

  #tally({ events, payments }: Held["news"], sign: 1 | -1): void {
    this.#unclaimed = {
      events: this.#unclaimed.events + sign * events.length,
      payments: this.#unclaimed.payments + sign * payments.length,
    };
  }
}

function asMade(id: string): string {
  return `made ${id}`;
}

function plainEvents(events: readonly StripeEvent[], { dependency }: Call): readonly PlainEvent[] {
  return events.map(({ id, type, objectId, request }) => ({ id, type, objectId, dependency, request: request() }));
}
