/**
 * Sends the follow-ups of one operation of a load, and records them in the operation's window. They do not count in the
 * statistics.
 */
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { Meter } from "../figures/meter.ts";
import type { FollowUp, FollowUps } from "./follow-up.ts";
import { type Channel, type FollowUpSender, LOAD_PAUSES_MS, type Timing } from "./follow-up-sender.ts";
import type { LoadGroup } from "./load-groups.ts";
import { memberFollowUps } from "./member-follow-ups.ts";
import { type Success, stripeFollowUps } from "./stripe-follow-ups.ts";
import type { Transport } from "./transport.ts";
import type { Window } from "./windows.ts";

export interface FollowUpParts {
  readonly sender: FollowUpSender;
  /** Uses a long timeout, as Stripe does. */
  readonly transport: Transport;
  readonly signal: AbortSignal;
}

export interface FollowedOperation extends Pick<Success, "caller" | "callerHeaders"> {
  readonly marker: string;
  readonly window: Window;
  readonly group: LoadGroup | undefined;
  /** The operation's number among all operations of the load. */
  readonly number: number;
}

type Response = Pick<Success, "key" | "cookies" | "request" | "response">;

export class OperationFollowUps {
  readonly #stage: Stage;
  readonly #meter: Meter;
  readonly #parts: FollowUpParts;
  readonly #operation: FollowedOperation;
  readonly #channel: Channel;
  #members: readonly FollowUp[] = [];
  /** True if the members were sent concurrently with the request. */
  #hasRaced = false;
  #success: Success | null = null;
  #all: FollowUps | null = null;
  #turn: number;

  constructor(stage: Stage, meter: Meter, parts: FollowUpParts, operation: FollowedOperation) {
    this.#stage = stage;
    this.#meter = meter;
    this.#parts = parts;
    this.#operation = operation;
    this.#turn = operation.number;
    this.#channel = { send: this.#send, pausesMs: LOAD_PAUSES_MS, signal: parts.signal };
  }

  /** Sends the follow-ups of a setup step. Returns false if the target has not acknowledged all of them. */
  async afterStep(step: Omit<Response, "key">): Promise<boolean> {
    const all = await stripeFollowUps(this.#stage, { ...this.#operation, ...step, key: null, atMs: Date.now() });
    return this.#parts.sender.sendAll(all, "events-first", this.#channel);
  }

  /** Prepares the group's other messages. Call this after the setup, and before the first request. */
  begin(values: Values): void {
    const { group } = this.#operation;
    if (group !== undefined) this.#members = memberFollowUps(this.#stage, group, { ...this.#operation, values });
  }

  /**
   * Sends the group's other messages concurrently with the first request, if any order is allowed. Call this right
   * after that request has started.
   */
  async race(): Promise<void> {
    if (!this.#operation.group?.hasAnyOrder) return;
    this.#hasRaced = true;
    await this.#parts.sender.sendAll({ ordered: this.#members, returns: [] }, "racing", this.#channel);
  }

  noteSuccess(response: Response): void {
    this.#success ??= { ...this.#operation, ...response, atMs: Date.now() };
  }

  /** Sends the follow-ups once. Does nothing until the operation has succeeded. */
  async send(isRacing = false): Promise<void> {
    if (this.#success === null || this.#all !== null) return;
    const { ordered, returns } = await stripeFollowUps(this.#stage, this.#success);
    this.#all = { ordered: [...ordered, ...this.#members], returns };
    const due = this.#hasRaced ? { ordered, returns } : this.#all;
    await this.#parts.sender.sendAll(due, isRacing ? "racing" : this.#timing, this.#channel);
  }

  /** Repeats the follow-ups, like a sender that has missed the acknowledgements. */
  async sendAgain(): Promise<void> {
    if (this.#all !== null) await this.#parts.sender.sendAll(this.#all, "events-first", this.#channel);
  }

  get #timing(): Timing {
    return this.#operation.number % 2 === 0 ? "return-first" : "events-first";
  }

  readonly #send: Channel["send"] = async ({ name, ids }, request, isResent) => {
    const { marker: reference, window } = this.#operation;
    const from = this.#stage.now();
    this.#meter.inFlight += 1;
    const outcome = await this.#parts.transport(this.#turn++, () => request);
    this.#meter.inFlight -= 1;
    const status = outcome.kind === "responded" ? outcome.status : null;
    const sent = { reference, name, ids, from, status, ...(isResent && { isResent }) };
    window.journal.record({ type: "follow-up", at: this.#stage.now(), scenario: LOAD_SCENARIO, sent });
    return outcome;
  };
}
