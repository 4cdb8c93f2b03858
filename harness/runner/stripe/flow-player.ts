/** Plays one trial of a flow: a fresh setup, the request, the payment, and then the messages in some order. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import type { TrialKind } from "../../model/run/related.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import type { Group, Member } from "../related/group.ts";
import type { ObjectWatch } from "../related/object-watch.ts";
import type { Trial, TrialTools } from "../related/trial.ts";
import { TrialPlayer } from "../related/trial-player.ts";
import type { FirstFlow } from "./first-flow.ts";
import type { Flow } from "./flow.ts";

/** A worker makes the calls of an operation within this time. */
const LATE_CALLS_MS = 5_000;
/** Limits for holding a call or a commit. The held request must not run into a timeout of its own. */
const HOLD_MS = { least: 250, most: 2_000 };

/** For how long work must have stopped before the next message is sent. */
export interface Pauses {
  readonly afterRequestMs: number;
  readonly afterMessageMs: number;
}

export const NO_PAUSES: Pauses = { afterRequestMs: 0, afterMessageMs: 0 };

export class FlowPlayer {
  readonly flow: Flow;
  readonly first: FirstFlow;
  readonly watch: ObjectWatch;
  readonly group: Group;
  /** Those that are judged. */
  readonly trials: Trial[] = [];
  /** The tables and routes that each message was seen to write. */
  readonly places = new Map<Member, ReadonlySet<string>>();
  /** While it is true, `places` grows, and no trial with the operation is judged. */
  isLearning = false;
  pauses = NO_PAUSES;
  readonly #player: TrialPlayer;
  readonly #tookMs = new Map<Member, number>();
  readonly #seen = new WeakSet<object>();
  #late: number | undefined;
  #turn = 0;

  constructor(flow: Flow, first: FirstFlow, tools: TrialTools, watch: ObjectWatch) {
    this.flow = flow;
    this.first = first;
    this.watch = watch;
    this.group = { name: flow.name, kind: "inOrder", members: first.messages, setUp: (marker) => this.#setUp(marker) };
    this.#player = new TrialPlayer(tools, this.group, watch, { quietMs: 0, isInStep: false });
  }

  /** If `work` resolves to false, the trial did not reach its situation, and is not judged. */
  async play(kind: TrialKind, words: string | (() => string), work: (trial: Trial) => Promise<unknown>): Promise<void> {
    const facts = { kind, words: "", variant: "plain" as const };
    await this.#player.playOwn(facts, async (trial) => {
      const isReached = (await work(trial)) !== false;
      facts.words = typeof words === "string" ? words : words();
      if (isReached && (!this.isLearning || kind === "unknown-type")) this.trials.push(trial);
      else trial.giveUp();
    });
  }

  survey(work: (trial: Trial) => Promise<void>): Promise<void> {
    return this.play("clean", "", (trial) => work(trial).then(() => false));
  }

  /** As `play`, with one event of the setup kept back. A later step of the setup may need it. */
  async playWithout(late: number, words: () => string, work: (trial: Trial) => Promise<boolean>): Promise<void> {
    this.#late = late;
    try {
      await this.play("late-setup", words, work);
    } catch (error) {
      if (!(error instanceof Failure && error.code === "not-ready")) throw error;
    } finally {
      this.#late = undefined;
    }
  }

  /** Sends the request, and lets the customer pay. `around` may hold a part of the request. False: it was refused. */
  async begin(trial: Trial, around = (send: () => Promise<void>) => send()): Promise<boolean> {
    const { flow, first } = this;
    let response: Outcome | undefined;
    const send = async (): Promise<void> => {
      response = await flow.begin(trial);
    };
    await around(send);
    // A client retries a server error.
    if (this.#late === undefined && trial.open.includes(flow.request)) await send();
    if (!trial.hasAccepted(flow.request)) return false;
    const isComplete = () => this.#late !== undefined || first.messages.every((one) => flow.messages.includes(one));
    await this.#pause(this.pauses.afterRequestMs);
    await flow.pay(trial, response, isComplete, first.isLate ? LATE_CALLS_MS : 0);
    return true;
  }

  /** One after another. Without a `replica`, they take turns. */
  async send(trial: Trial, members: readonly Member[], replica?: number): Promise<void> {
    for (const member of members) if (this.flow.messages.includes(member)) await this.sendOne(trial, member, replica);
  }

  async sendOne(trial: Trial, member: Member, replica = this.#turn++): Promise<void> {
    if (this.isLearning) await this.newWrites();
    const from = performance.now();
    await trial.send([member], () => replica);
    if (!this.#tookMs.has(member)) this.#tookMs.set(member, performance.now() - from);
    await this.#pause(this.pauses.afterMessageMs);
    if (this.isLearning)
      this.places.set(member, new Set([...(this.places.get(member) ?? []), ...(await this.newWrites())]));
  }

  async sendAtOnce(trial: Trial, members: readonly Member[], isOneReplica: boolean): Promise<void> {
    if (!members.every((one) => this.flow.messages.includes(one))) return;
    await trial.send(members, (index) => (isOneReplica ? 0 : index));
    await this.#pause(this.pauses.afterMessageMs);
  }

  /** Starts to send, and waits until that has ended or seems to wait for a lock. `ended` is for after the hold. */
  async meanwhile(trial: Trial, members: readonly Member[]): Promise<{ readonly ended: Promise<void> }> {
    const ended = this.send(trial, members, 1);
    const workMs = members.reduce((sum, one) => sum + 2 * (this.#tookMs.get(one) ?? 0) + this.pauses.afterMessageMs, 0);
    const timer = new AbortController();
    const limit = sleep(Math.min(Math.max(HOLD_MS.least, workMs), HOLD_MS.most), undefined, { signal: timer.signal });
    // `ended` throws its error later.
    await Promise.race([ended, limit]).catch(() => undefined);
    timer.abort();
    return { ended };
  }

  /** The places that were written since the last look. */
  async newWrites(): Promise<readonly string[]> {
    const fresh = (await this.watch.activity()).filter(({ write }) => !this.#seen.has(write));
    for (const { write } of fresh) this.#seen.add(write);
    return fresh.map(({ place }) => place);
  }

  async #setUp(marker: string): Promise<Values> {
    const { values, events } = await this.flow.setUp(marker, this.#late);
    if (events > 0) await this.#pause(this.pauses.afterMessageMs || this.first.afterSetupMs);
    return values;
  }

  async #pause(quietMs: number): Promise<void> {
    if (quietMs > 0) await this.watch.untilQuiet(quietMs);
  }
}
