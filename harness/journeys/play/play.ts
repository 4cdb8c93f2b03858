/** One play of a trial on a checkpoint: its requests, and what has changed since then. */

import { isGenerated } from "../../model/run/generated-plan.ts";
import type { MemberFacts, OnceBy, ReadResponse, TrialEnd } from "../../model/run/route-facts.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { Attempt, HttpRequest, Outcome, Responded } from "../../model/target/operation.ts";
import type { Member } from "../../runner/trials/group.ts";
import { Trial, type TrialTools } from "../../runner/trials/trial.ts";
import type { Caller } from "./responses/doubts.ts";
import type { Guess } from "./responses/guessed-replies.ts";
import { readResponse, varyingFieldsOf } from "./responses/readings.ts";
import type { RestorableTarget } from "./service/restorable-target.ts";
import type { Checkpoint } from "./state/checkpoint.ts";

/** A client gives up after this time, plus so many times as long as the recorded request took. */
const GIVES_UP = { ms: 6_000, times: 5 };

export const TOO_MANY_REQUESTS = 429;

/** A request that is sent in the same way in each trial. */
export interface FixedRequest extends MemberFacts, Caller {
  readonly name: string;
  readonly request: HttpRequest;
  /** What it got when it was recorded. */
  readonly response: Responded;
  readonly tookMs: number;
  readonly onceBy: OnceBy | undefined;
  readonly key: string | undefined;
  /** The fields of its response that each replay must repeat. */
  readonly amountFields?: readonly string[];
  /** The fields of its response that name its new rows. */
  readonly idFields?: readonly string[];
  /** Only for a check of the contract: what the history says about its attempts. */
  readonly attempt?: Partial<Attempt>;
}

interface SendOptions {
  readonly isOneReplica?: boolean | undefined;
  readonly isThroughLink?: boolean;
  readonly isFaulted?: boolean;
  /** The client closes its connection when this resolves. */
  readonly hangsUp?: Promise<void>;
}

export interface PlaySetting {
  readonly tools: TrialTools;
  readonly target: RestorableTarget;
  readonly main: FixedRequest;
  /** How many replicas serve its requests. */
  readonly replicas: number;
  /** The longest pause in the work after a response. */
  readonly quietMs: number;
  /** The fields of responses that have varied without a fault. Each play adds to them. */
  readonly varyingFields: Set<string>;
  /** The columns whose times the service uses as names, so they do not age. */
  readonly keptTimes: ReadonlySet<string>;
  requestOf(member: string): FixedRequest;
  /** A clean play writes there. */
  writes(place: string): boolean;
}

export class Play {
  readonly setting: PlaySetting;
  readonly trial: Trial;
  readonly base: Checkpoint;
  readonly outcomes: Outcome[] = [];
  readonly end: { -readonly [Key in keyof TrialEnd]: TrialEnd[Key] };
  /** The second request had to wait for the held one. */
  wasBlocked = false;
  /** A client had its success before the stored times became older, so its key may have expired. */
  hasAgedSuccess = false;
  /** The last client has waited until it gave up. */
  isHanging = false;
  /** Only if the request did nothing more after its fault: how many effects it had made. A kill there leaves the same. */
  stoppedAfter: number | undefined;
  /** Its work was unfinished, and an ageing has led to another end. */
  isChangedByAge = false;
  /** A mock of the team may have responded as it did because of other plays. */
  isDoubtful = false;
  /** The calls to which a mock could only guess the response. */
  guesses: readonly Guess[] = [];
  /** By column: was its time a stamp of the past when it first aged? Otherwise it was a deadline. */
  readonly agedTimes = new Map<string, boolean>();
  /** The sites that differed at any look, also if a later look found them right. */
  readonly sitesOnTheWay = new Set<string>();
  readonly #members = new Map<string, Member>();

  constructor(setting: PlaySetting, plan: TrialPlan, base: Checkpoint) {
    const { tools } = setting;
    const { trialPlans } = tools.stage.state;
    this.setting = setting;
    this.base = base;
    this.trial = new Trial(
      tools,
      tools.builder.namesOf(`${tools.stage.idPrefix ?? ""}trial-${trialPlans.size + 1}`),
      plan,
    );
    this.end = { responses: [], changes: [], ...(plan.expects && { expects: plan.expects }) };
    trialPlans.set(this.trial.marker, plan);
  }

  /** The requests that have no success yet. A member is a request, by its name. */
  get open(): readonly string[] {
    // In a generated trial, two payloads compete for one key. The loser must not retry until that key has expired.
    const workOf = (name: string) => (isGenerated(this.trial.plan) && this.setting.requestOf(name).key) || name;
    const isDone = (name: string) =>
      this.end.responses.some(({ member, reading }) => workOf(member) === workOf(name) && reading === "success");
    return [...this.#members.keys()].filter((name) => !isDone(name));
  }

  /** For how long the contract promises to keep a key. */
  get retentionMs(): number {
    const { retentionMs } = this.setting.tools.stage.target.contract;
    return retentionMs === "undocumented" ? Infinity : retentionMs;
  }

  get hasMetRateLimit(): boolean {
    // A service may pass on the 429 of its provider.
    if (this.trial.plan.steps.some((step) => step.do === "fail" && step.fault.form === "throttle")) return false;
    return this.end.responses.some(({ status }) => status === TOO_MANY_REQUESTS);
  }

  memberOf(name: string): Member {
    const { request, key } = this.setting.requestOf(name);
    const member = this.#members.get(name) ?? { name, way: "request", message: () => ({ request, id: key ?? null }) };
    this.#members.set(name, member);
    return member;
  }

  /** Several go at once, to this replica and the next ones. */
  async send(names: readonly string[], replica: number, options: SendOptions = {}): Promise<readonly ReadResponse[]> {
    const { target, tools } = this.setting;
    const replicas = this.trial.plan.crossesReplicas ? tools.stage.running.urls.length : this.setting.replicas;
    const { isOneReplica, isThroughLink = false, isFaulted = false, hangsUp } = options;
    await target.untilUp();
    const members = names.map((name) => this.memberOf(name));
    const built = members.map((member, at) => {
      const one = this.trial.build(member, (replica + (isOneReplica ? 0 : at)) % replicas);
      const { tookMs, attempt } = this.setting.requestOf(member.name);
      const abortAfterMs = GIVES_UP.ms + GIVES_UP.times * tookMs;
      const abort = hangsUp ? { abortAfterMs: 0, abortSince: hangsUp } : { abortAfterMs };
      return { ...one, attempt: { ...one.attempt, ...attempt }, ...abort, isThroughLink };
    });
    const from = performance.now();
    const outcomes = await target.gate.asking(() => this.trial.sendBuilt(members, built));
    this.setting.tools.stage.signal.throwIfAborted();
    const read = names.flatMap((name, at) => (outcomes[at] ? this.#read(name, outcomes[at], isFaulted) : []));
    for (const { member, reading } of read) {
      const step = target.lastLateSteps.get(member);
      if (step !== undefined && reading === "success") target.gate.expected.add(step);
    }
    this.isHanging = performance.now() - from >= GIVES_UP.ms && outcomes.some(({ kind }) => kind !== "responded");
    this.outcomes.push(...outcomes);
    this.end.responses = [...this.end.responses, ...read];
    return read;
  }

  /** Sends the member once more. Its response is not added to the trial's `responses`. */
  async repeat(member: string): Promise<ReadResponse | undefined> {
    const [{ responses }, { isHanging }] = [this.end, this];
    const [response] = await this.send([member], this.outcomes.length);
    [this.end.responses, this.isHanging] = [responses, isHanging];
    return response;
  }

  /** Makes the times that it has stored so much older in all. `wakesQueues`: workers restart, to notice that. */
  async ageTo(ms: number, wakesQueues = true): Promise<void> {
    const at = this.setting.tools.stage.now();
    const mayMove = (epochMs: number, site: string): boolean => {
      if (this.setting.keptTimes.has(site)) return false;
      if (!this.agedTimes.has(site)) this.agedTimes.set(site, epochMs <= Date.now());
      return true;
    };
    await this.setting.target.age(this.base, ms - (this.end.agedMs ?? 0), wakesQueues, mayMove);
    this.end.agedMs = ms;
    this.hasAgedSuccess ||= ms > this.retentionMs && this.end.responses.some(({ reading }) => reading === "success");
    if (this.end.isSecondPlay) this.end.ageings = [...(this.end.ageings ?? []), { at, ms }];
  }

  /** Reads the stores. */
  async look(): Promise<TrialEnd["changes"]> {
    const { target, main } = this.setting;
    const now = await target.checkpoint();
    const members = [...this.#members.keys()].map((name) => this.setting.requestOf(name));
    this.isDoubtful = target.noise.doubts.note(this.base, now, main, members);
    this.guesses = target.noise.guesses.between(this.base, now);
    for (const kind of ["mergedCalls", "mismatchedCalls"] as const) {
      const calls = now.states.flatMap((state, at) => state[kind]?.slice(this.base.states[at]?.[kind]?.length) ?? []);
      if (calls.length > 0) this.end[kind] = calls;
    }
    this.end.changes = target.changesOfPlay(this.base, now, (place) => this.setting.writes(place));
    return this.end.changes;
  }

  /** As of the last look. */
  record(): RouteTrial {
    const record = this.trial.record({});
    return { ...record, sent: [...record.sent], end: { ...this.end } };
  }

  #read(member: string, outcome: Outcome, isFaulted: boolean): ReadResponse {
    const { varyingFields } = this.setting;
    const recorded = this.setting.requestOf(member);
    if (!isFaulted && outcome.kind === "responded")
      for (const field of varyingFieldsOf(outcome, recorded.response)) varyingFields.add(field);
    return readResponse({ ...recorded, varyingFields }, outcome, isFaulted);
  }
}
