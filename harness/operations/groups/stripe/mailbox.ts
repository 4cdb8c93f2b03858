/**
 * The Stripe mock's state for one object: its messages by name, and the actions that the customer or Stripe can still
 * take.
 */
import type { OpenPayment, Paid, Sequel, StripeEvent } from "../../../service/mocks/news-feed.ts";
import type { Message } from "../../../service/sending/member.ts";
import { RETURN } from "../../plan/trials/stripe-facts.ts";
import { paidAfter, returnRequest, type Visit } from "../../run/sending/customer.ts";

/** The alternative courses ("stories") of a payment. In the main story, the customer pays. */
export const STORIES = {
  renewal: "renewal",
  /** The subscription is cancelled after a renewal. */
  cancellation: "cancellation",
  unpaid: "unpaid session",
  /** Two concurrent requests create two Checkout Sessions, and the customer pays only one. */
  otherSession: "other session",
  /** A subscription is created in Stripe's dashboard, without a call from the service. */
  dashboard: "subscription from the dashboard",
} as const;

export const SETUP = "setup";

export class Mailbox {
  /**
   * The messages, in the order in which they happened. `of` names the story or the setup, and is undefined for the main
   * story.
   */
  readonly messages = new Map<string, { readonly of: string | undefined; readonly message: () => Message }>();
  readonly payments: OpenPayment[] = [];
  readonly sequels: Sequel[] = [];
  /** The ids of the trial's Stripe objects. Rows and calls that contain one are attributed to the trial. */
  readonly ids: Record<string, string> = {};
  firstEvent: StripeEvent | undefined;

  namesOf(story?: string): readonly string[] {
    return [...this.messages].flatMap(([name, { of }]) => (of === story ? name : []));
  }

  /** Adds an event and returns its name. A second event of the same type gets a number. */
  add(event: StripeEvent, of?: string): string {
    this.firstEvent ??= event;
    this.ids[event.objectId] = event.objectId;
    return this.#add(event.type, of, () => ({ id: event.id, request: event.request() }));
  }

  /** Simulates the customer, who pays or abandons the open payments depending on `story`. */
  goOn(story: string | undefined, visit: Visit): void {
    const response = visit.response?.kind === "responded" ? visit.response.body.text : "";
    const open = this.payments.splice(0);
    if (story === STORIES.dashboard) {
      for (const one of open) this.#addPaid(one.elsewhere(), visit, story);
      return;
    }
    const paying = story === STORIES.unpaid ? 0 : story === STORIES.otherSession ? 1 : open.length;
    for (const paid of paidAfter(response, open.slice(0, paying))) this.#addPaid(paid, visit);
    for (const event of open.slice(paying).flatMap((one) => one.abandon())) this.add(event, story);
  }

  /**
   * Advances the subscriptions to this story. Until then, a receiver that fetches a subscription sees its earlier
   * state.
   */
  happen(story: string | undefined): void {
    if (story === STORIES.cancellation) this.happen(STORIES.renewal);
    for (const sequel of this.sequels.filter(({ name }) => name === story)) {
      this.sequels.splice(this.sequels.indexOf(sequel), 1);
      for (const event of sequel.happen()) this.add(event, story);
    }
  }

  #addPaid(paid: Paid | null, visit: Visit, of?: string): void {
    if (paid === null) return;
    const { events, back, sequels } = paid;
    for (const event of events) this.add(event, of);
    if (back !== null) this.#add(RETURN, of, () => ({ request: returnRequest(back, visit), id: null }));
    this.sequels.push(...sequels);
  }

  #add(type: string, of: string | undefined, message: () => Message, number = 1): string {
    const name = `${type}${number === 1 ? "" : ` (${number})`}${of === undefined ? "" : ` of the ${of}`}`;
    if (this.messages.has(name)) return this.#add(type, of, message, number + 1);
    this.messages.set(name, { of, message });
    return name;
  }
}

export function storyOf(name: string): string | undefined {
  return / of the (.*)$/.exec(name)?.[1];
}
