/**
 * Models an operation and its consequences at Stripe as one group: the webhook events, the customer's payment, and the
 * browser's visit to the return page.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Values } from "../../../model/target/payload-format.ts";
import type { News } from "../../../service/mocks/news-feed.ts";
import { newId } from "../../../service/mocks/preset.ts";
import type { Member, Message, RelatedObject } from "../../../service/sending/member.ts";
import { RETURN } from "../../plan/trials/stripe-facts.ts";
import type { Stage } from "../../run/stage.ts";
import type { Group } from "../group.ts";
import { UNKNOWN_TYPE } from "../related/envelope.ts";
import { membersOf } from "../related/file-members.ts";
import { ENDPOINTS } from "./endpoints.ts";
import { Mailbox, SETUP, storyOf } from "./mailbox.ts";

export const STRANGER = "an event of an unknown type";
const LOOK_EVERY_MS = 20;

export class Flow implements Group {
  readonly kind = "inOrder";
  readonly flow = this;
  readonly name: string;
  readonly request: Member;
  /** The request, and the messages that have an effect. */
  members: readonly Member[];
  hasSetup = false;
  /** The mailbox of the newest object, which is the only one with requests in flight. */
  newest = new Mailbox();
  /** Set if a worker makes the operation's calls: wait up to `withinMs` for the calls that cause `messages`. */
  late = { withinMs: 0, messages: [] as readonly string[] };
  readonly #stage: Stage;
  readonly #caller: string;
  readonly #members = new Map<string, Member>();
  readonly #mailboxes = new Map<string, Mailbox>();
  #held: (() => Promise<void>) | null = null;

  constructor(stage: Stage, name: string) {
    const [request] = membersOf(stage, [name], "inOrder");
    if (request === undefined) throw new Error(`the target file has no operation ${name}`);
    this.name = name;
    this.request = { ...request, isOpening: true };
    this.members = [this.request];
    this.#stage = stage;
    this.#caller = Object.keys(stage.target.file.callers)[0] ?? "";
  }

  async setUp({ marker, plan: { withheld } }: RelatedObject): Promise<Values> {
    const { sessions, target, running } = this.#stage;
    const { events } = sessions;
    if (events === undefined) throw new Error("no dependency sends webhooks");
    this.newest = new Mailbox();
    this.#mailboxes.set(marker, this.newest);
    events.takes = (event) => {
      this.hasSetup = true;
      return this.newest.add(event, SETUP) === withheld;
    };
    try {
      const place = `operations.${this.name}.setup`;
      const how = { place, url: running.urls[0], ...(withheld !== undefined && { tries: 1 }) };
      const steps = target.file.operations[this.name]?.setup ?? {};
      return await sessions.setUp(this.#caller, steps, how, { operation: marker });
    } finally {
      events.takes = () => false;
    }
  }

  /** Receives the events, payments, and follow-ups that each call outside a setup creates. */
  readonly listener = async ({ events, payments, sequels }: News): Promise<void> => {
    this.newest.payments.push(...payments);
    this.newest.sequels.push(...sequels);
    for (const event of events) this.newest.add(event);
    await this.#held?.();
  };

  async duringCalls(held: () => Promise<void>, work: () => Promise<void>): Promise<void> {
    this.#held = held;
    await work().finally(() => {
      this.#held = null;
    });
  }

  async goOn(object: RelatedObject): Promise<void> {
    const { marker, response, plan } = object;
    const { sessions } = this.#stage;
    const request = this.request.message(object, "plain")?.request ?? { headers: {} };
    const visit = {
      cookies: sessions.cookiesOf(marker),
      callerHeaders: sessions.headersOf(this.#caller),
      request,
      response,
    };
    const mailbox = this.newest;
    const until = performance.now() + (plan.withheld === undefined ? this.late.withinMs : 0);
    for (;;) {
      mailbox.goOn(plan.story, visit);
      const hasOwn = plan.story !== undefined && mailbox.namesOf(plan.story).length > 0;
      if (hasOwn || this.late.messages.every((name) => mailbox.messages.has(name)) || performance.now() > until) break;
      await sleep(LOOK_EVERY_MS, undefined, { signal: this.#stage.signal });
    }
    object.values = { ...mailbox.ids, ...object.values };
  }

  memberOf(object: RelatedObject, name: string): Member | undefined {
    if (name === this.name) return this.request;
    const mailbox = this.#mailboxes.get(object.marker);
    mailbox?.happen(storyOf(name));
    object.values = { ...mailbox?.ids, ...object.values };
    const exists = name === STRANGER ? this.#stranger() !== null : mailbox?.messages.has(name);
    return exists ? this.member(name) : undefined;
  }

  /** Returns the member for a message name. All objects share that member. */
  member(name: string): Member {
    const way = name.startsWith(RETURN) ? "request" : "webhook";
    const member: Member = this.#members.get(name) ?? {
      name,
      way,
      endpoint: ENDPOINTS[way],
      ...(way === "request" && { caller: this.#caller }),
      message: ({ marker }) =>
        name === STRANGER ? this.#stranger() : (this.#mailboxes.get(marker)?.messages.get(name)?.message() ?? null),
    };
    this.#members.set(name, member);
    return member;
  }

  /** Builds an event of an unknown type, about an object that belongs to no trial. */
  #stranger(): Message | null {
    const id = newId("evt");
    const event = [...this.#mailboxes.values()].find(({ firstEvent }) => firstEvent)?.firstEvent;
    return event === undefined ? null : { id, request: event.request({ id, type: UNKNOWN_TYPE }) };
  }
}
