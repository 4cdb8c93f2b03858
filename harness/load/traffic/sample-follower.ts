/**
 * Sends the follow-ups of the calibration requests before a load, so that the samples include what the handlers write.
 * The order of the follow-ups alternates, so a write that depends on the order is not expected of every operation.
 */
import { sendOnce } from "../../http/burst/send-once.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { isDone } from "../../operations/run/sending/caller-request.ts";
import type { Follower, Step } from "../../operations/run/sending/follower.ts";
import { hasSuccessStatus } from "../../operations/run/sending/sender.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { FollowUp, FollowUps } from "./follow-up.ts";
import { type Channel, type FollowUpSender, SAMPLE_PAUSES_MS } from "./follow-up-sender.ts";
import { memberFollowUps } from "./member-follow-ups.ts";
import type { OperationMix } from "./operation-mix.ts";
import { stripeFollowUps } from "./stripe-follow-ups.ts";

export class SampleFollower implements Follower {
  readonly #stage: Stage;
  readonly #mix: OperationMix;
  readonly #sender: FollowUpSender;
  /** The follow-ups that were sent, by operation. A retry sends them again, which shows what every delivery writes. */
  readonly #sent = new Map<string, FollowUps>();
  readonly #members = new Map<string, readonly FollowUp[]>();
  readonly #ids = new Map<string, string>();
  #count = 0;

  constructor(stage: Stage, mix: OperationMix, sender: FollowUpSender) {
    this.#stage = stage;
    this.#mix = mix;
    this.#sender = sender;
  }

  afterStep(send: typeof sendOnce, step: Step): typeof sendOnce {
    return async (url, request, options) => {
      const response = await send(url, request, options);
      if (response.kind !== "responded" || !isDone(response)) return response;
      const callerHeaders = () => this.#stage.sessions.headersOf(step.caller);
      const success = { ...step, key: null, callerHeaders, request, response, atMs: Date.now() };
      await this.#sender.sendAll(await stripeFollowUps(this.#stage, success), "events-first", this.#channelTo(url));
      return response;
    };
  }

  async around(
    { attempt, request }: Parameters<Follower["around"]>[0],
    send: () => Promise<Outcome>,
  ): Promise<Outcome> {
    const { sessions, setups, running, target } = this.#stage;
    const { operation, reference: marker, endpoint, key, caller } = attempt;
    const url = running.urls[attempt.replica];
    if (url === undefined) return send();
    const channel = this.#channelTo(url);
    const callerHeaders = () => sessions.headersOf(caller);
    const group = this.#mix.operations.find(({ name }) => name === endpoint)?.group;
    const object = { marker, values: setups.valuesOf(marker) ?? {}, caller, callerHeaders };
    const members = this.#members.get(operation) ?? (group ? memberFollowUps(this.#stage, group, object) : []);
    this.#members.set(operation, members);
    const known = this.#sent.get(operation);
    const isReversed = known === undefined && ++this.#count % 2 === 0;
    const early: readonly FollowUp[] = isReversed && group?.hasAnyOrder ? members.toReversed() : [];
    await this.#sender.sendAll({ ordered: early, returns: [] }, "events-first", channel);
    const response = await send();
    if (response.kind !== "responded" || !hasSuccessStatus(target, endpoint, response)) return response;
    const cookies = sessions.cookiesOf(marker);
    const success = { marker, key, caller, callerHeaders, cookies, request, response, atMs: Date.now() };
    const { ordered, returns } = known ?? (await stripeFollowUps(this.#stage, success));
    this.#sent.set(operation, { ordered, returns });
    const due = { ordered: [...ordered, ...(early.length > 0 ? [] : members)], returns };
    await this.#sender.sendAll(due, isReversed ? "return-first" : "events-first", channel);
    const all = [...ordered, ...returns, ...members];
    if (all.length > 0) this.#ids.set(marker, all.flatMap(({ ids }) => ids).join(" "));
    return response;
  }

  idsOf(marker: string): string | undefined {
    return this.#ids.get(marker);
  }

  #channelTo(url: URL): Channel {
    const { timeoutMs, signal } = this.#stage;
    return { send: (_, request) => sendOnce(url, request, { timeoutMs, signal }), pausesMs: SAMPLE_PAUSES_MS, signal };
  }
}
