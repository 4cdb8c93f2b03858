/** One operation and what follows it at Stripe: its events, the customer's payment, and the browser's return. */
import { setTimeout as sleep } from "node:timers/promises";
import type { News, OpenPayment, StripeEvent } from "../../environment/dependencies/news-feed.ts";
import { newId } from "../../environment/dependencies/preset.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import { UNKNOWN_TYPE } from "../related/envelope.ts";
import { membersOf } from "../related/file-members.ts";
import type { Member, Message } from "../related/group.ts";
import type { Trial } from "../related/trial.ts";
import { paidAfter } from "../sending/customer.ts";
import type { Stage } from "../stage.ts";
import { ENDPOINTS } from "./endpoints.ts";

export const RETURN = "the customer's return";
const LOOK_EVERY_MS = 20;

/** What Stripe has for one object. */
interface Mailbox {
  readonly messages: Map<Member, () => Message>;
  readonly payments: OpenPayment[];
  /** The ids of Stripe's objects, which tie rows and calls to the trial. */
  readonly ids: Record<string, string>;
}

export class Flow {
  readonly name: string;
  readonly request: Member;
  /** Runs while the call that made these events waits for its response. */
  onEvents: ((members: readonly Member[]) => Promise<void>) | null = null;
  readonly #stage: Stage;
  readonly #caller: string;
  readonly #members = new Map<string, Member>();
  readonly #mailboxes = new Map<string, Mailbox>();
  /** Only the newest object has requests in flight. */
  #newest: Mailbox = emptyMailbox();
  #firstEvent: StripeEvent | undefined;

  constructor(stage: Stage, name: string) {
    const [request] = membersOf(stage, [name], "inOrder");
    if (request === undefined) throw new Error(`the target file has no operation ${name}`);
    this.name = name;
    this.request = request;
    this.#stage = stage;
    this.#caller = Object.keys(stage.target.file.callers)[0] ?? "";
  }

  /** The events and the return that the newest object has so far, in the order in which they happened. */
  get messages(): readonly Member[] {
    return [...this.#newest.messages.keys()];
  }

  /** No call has had a consequence for the newest object. */
  get isSilent(): boolean {
    return this.#newest.messages.size + this.#newest.payments.length === 0;
  }

  /** An event that no receiver knows, about an object of no trial. Undefined: there was no event to copy. */
  get stranger(): Member | undefined {
    const event = this.#firstEvent;
    const message = (): Message | null => {
      const id = newId("evt");
      return event === undefined ? null : { id, request: event.request({ id, type: UNKNOWN_TYPE }) };
    };
    return event && { name: "an event of an unknown type", way: "webhook", endpoint: ENDPOINTS.webhook, message };
  }

  /** `late`: the number of the setup's event that is kept back, from 0. It becomes the first of `messages`. */
  async setUp(marker: string, late?: number): Promise<{ values: Values; events: number }> {
    const { sessions, target, running } = this.#stage;
    const { events } = sessions;
    if (events === undefined) throw new Error("no dependency sends webhooks");
    this.#newest = emptyMailbox();
    this.#mailboxes.set(marker, this.#newest);
    let count = 0;
    events.takes = (event) => {
      const isLate = count++ === late;
      this.#newest.ids[event.objectId] = event.objectId;
      this.#firstEvent ??= event;
      if (isLate) this.#add(event, `${event.type} of the setup`);
      return isLate;
    };
    try {
      const how = {
        place: `operations.${this.name}.setup`,
        url: running.urls[0],
        ...(late !== undefined && { tries: 1 }),
      };
      const steps = target.file.operations[this.name]?.setup ?? {};
      return { values: await sessions.setUp(this.#caller, steps, how, { operation: marker }), events: count };
    } finally {
      events.takes = () => false;
    }
  }

  /** For the news of every call outside a setup. */
  readonly listener = async ({ events, payments }: News): Promise<void> => {
    this.#newest.payments.push(...payments);
    const members = events.map((event) => this.#add(event));
    if (members.length > 0) await this.onEvents?.(members);
  };

  /** Sends the operation's request to the first replica. */
  async begin(trial: Trial): Promise<Outcome | undefined> {
    const [outcome] = await trial.send([this.request], () => 0);
    this.#noteIds(trial);
    return outcome;
  }

  /** The customer pays. A worker gets `withinMs` to make the calls that `isComplete` waits for. */
  async pay(trial: Trial, response: Outcome | undefined, isComplete: () => boolean, withinMs: number): Promise<void> {
    const text = response?.kind === "responded" ? response.body.text : "";
    const until = performance.now() + withinMs;
    for (;;) {
      for (const { events, back } of paidAfter(text, this.#newest.payments.splice(0))) {
        for (const event of events) this.#add(event);
        if (back !== null)
          this.#newest.messages.set(this.#member(RETURN, "request"), () => ({ request: back, id: null }));
      }
      if (isComplete() || performance.now() > until) return this.#noteIds(trial);
      await sleep(LOOK_EVERY_MS, undefined, { signal: this.#stage.signal });
    }
  }

  #noteIds(trial: Trial): void {
    trial.values = { ...this.#newest.ids, ...trial.values };
  }

  #add(event: StripeEvent, name = event.type): Member {
    const member = this.#member(name, "webhook");
    this.#newest.ids[event.objectId] = event.objectId;
    this.#newest.messages.set(member, () => ({ id: event.id, request: event.request() }));
    this.#firstEvent ??= event;
    return member;
  }

  /** The same member stands for this message of every object. A second one of a type gets a number. */
  #member(type: string, way: keyof typeof ENDPOINTS, number = 1): Member {
    const name = number === 1 ? type : `${type} (${number})`;
    const member: Member = this.#members.get(name) ?? {
      ...{ name, way, endpoint: ENDPOINTS[way], ...(way === "request" && { caller: this.#caller }) },
      message: ({ marker }) => this.#mailboxes.get(marker)?.messages.get(member)?.() ?? null,
    };
    this.#members.set(name, member);
    return this.#newest.messages.has(member) ? this.#member(type, way, number + 1) : member;
  }
}

function emptyMailbox(): Mailbox {
  return { messages: new Map(), payments: [], ids: {} };
}
