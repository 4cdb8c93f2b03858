/** A play is one run of a trial from a restored checkpoint. This class sends its requests, and reads what they changed. */

import { setTimeout as sleep } from "node:timers/promises";
import { remembered } from "../../core/remembered.ts";
import { isGenerated } from "../../model/run/generated-plan.ts";
import type { ReadResponse, TrialEnd } from "../../model/run/route-facts.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { StoreState } from "../../model/run/store-state.ts";
import { AFTER_RATE_LIMIT } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { HttpRequest, Outcome, Responded } from "../../model/target/operation.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { Member } from "../../service/sending/member.ts";
import { Trial } from "../../service/sending/trial.ts";
import type { JourneyContext } from "../journey-context.ts";
import type { JobClaims } from "./background/job-claims.ts";
import type { Advance, Learnt } from "./learnt.ts";
import type { Guess } from "./responses/guessed-replies.ts";
import { readResponse, varyingFieldsOf } from "./responses/readings.ts";
import { signalsOf } from "./responses/signals.ts";
import type { FixedRequest, RouteRequests } from "./route-requests.ts";
import type { RestorableTarget } from "./service/restorable-target.ts";
import type { ChangedRow, Checkpoint } from "./state/checkpoint.ts";
import { changedRows } from "./state/checkpoint.ts";
import type { PlayRules } from "./state/play-rules.ts";
import type { Stall } from "./steps/rival-waits.ts";

/** The client's timeout: `ms`, plus `times` the duration of the recorded request. */
const GIVES_UP = { ms: 6_000, times: 5 };

export const TOO_MANY_REQUESTS = 429;

interface SendOptions {
  readonly isOneReplica?: boolean | undefined;
  readonly isThroughLink?: boolean;
  readonly isFaulted?: boolean;
  /** The extra time for which the client waits, because the trial delays the service on purpose. */
  readonly delayMs?: number;
  /** The client closes its connection when this resolves. */
  readonly hangsUp?: Promise<void>;
}

export interface PlaySetting {
  /** The name of the request under test. */
  readonly name: string;
  readonly service: JourneyContext;
  readonly target: RestorableTarget;
  readonly requests: RouteRequests;
  readonly learnt: Learnt;
  readonly baselines: { readonly trials: readonly RouteTrial[]; writes(place: string): boolean };
  readonly controlRuns: { baselineMsOf(member: string): number };
}

export class Play {
  readonly setting: PlaySetting;
  readonly target: RestorableTarget;
  readonly trial: Trial;
  readonly base: Checkpoint;
  readonly rules: PlayRules | undefined;
  readonly outcomes: Outcome[] = [];
  readonly end: { -readonly [Key in keyof TrialEnd]: TrialEnd[Key] };
  /** Whether the second request had to wait for a lock of the paused one. */
  wasBlocked = false;
  /** The tables to which the second request committed changes while the first request was paused. */
  rivalCommits: readonly string[] = [];
  /** Whether the second request got its response while the first one was paused. */
  hasRivalEnded = false;
  readonly stalls: Stall[] = [];
  /** The minimum time for which the first request stays paused if the competing request seems to make no progress. */
  rivalPatienceMs = 0;
  /** Whether to wait extra long for a background job to reach its breakpoint, as the job may be queued with a delay. */
  awaitsDelayedJob = false;
  /** Whether so much time was simulated after a success that the idempotency key may have expired. */
  hasAgedSuccess = false;
  /** Whether the most recent request timed out. */
  isHanging = false;
  /** How long the most recent request took. */
  tookMs = 0;
  /** How many effects the request had made when its fault stopped it. Undefined if it went on after the fault. */
  stoppedAfter: number | undefined;
  /** The jobs that polls have claimed during the fault. Undefined if no poll claims a job of this route. */
  claims: JobClaims | undefined;
  /** The queue in which a job has stayed claimed, with a lease that an unseen sweep may end. */
  abandonedIn: string | undefined;
  /** Whether simulating elapsed time changed the outcome of unfinished work. */
  isChangedByAge = false;
  /** Whether state from earlier trials may have influenced a mock that the user runs. */
  isDoubtful = false;
  /** The calls to which a mock could only guess the response. */
  guesses: readonly Guess[] = [];
  /** For each backdated column: true if it held a past time, and false if it held a future deadline. */
  readonly agedTimes = new Map<string, boolean>();
  /** What each ageing has written. Undefined if a store refused it. */
  readonly agedStates: (Checkpoint | undefined)[] = [];
  /** What each ageing writes instead of this play's own rows. moved-keys.ts says why. */
  givenStates: readonly (readonly StoreState[] | undefined)[] = [];
  /** The calls to mocks between the first ageing and the latest call of `look`. */
  callsAfterAgeing: readonly SeenCall[] = [];
  /** The tables and columns that were wrong at any time during the trial, even if they became correct later. */
  readonly sitesOnTheWay = new Set<string>();
  /** The rows that had changed at the latest call of `look`. */
  rows: readonly ChangedRow[] = [];
  /** Called each time that `look` takes a snapshot of the stores. `at` is the time at which the snapshot began. */
  onLook: ((at: number, checkpoint: Checkpoint) => void) | undefined;
  /** True if the trial could not start a timed job. If the job's effects are then missing, that is not a defect. */
  #hasMissedJob = false;
  #callsBeforeAgeing: number | undefined;
  readonly #members = new Map<string, Member>();
  readonly #successes = new Map<string, Responded>();
  /** The successes whose ids no call of `look` has found in the stores yet. */
  readonly #unverified = new Map<{ unstored?: readonly string[] }, Outcome>();
  /** The positions among the sent requests that the record leaves out. */
  readonly #unlisted = new Set<number>();

  constructor(setting: PlaySetting, plan: TrialPlan, base: Checkpoint, rules?: PlayRules) {
    const { service } = setting;
    const { trialPlans } = service.state;
    this.setting = setting;
    this.target = setting.target;
    this.base = base;
    this.rules = rules;
    this.trial = new Trial(
      service,
      service.builder.namesOf(`${service.idPrefix ?? ""}trial-${trialPlans.size + 1}`),
      plan,
    );
    this.end = { responses: [], changes: [], ...(plan.expects && { expects: plan.expects }) };
    if (plan.bound) this.end.bound = plan.bound;
    if (plan.isOfRules) this.end.isOfRules = true;
    trialPlans.set(this.trial.marker, plan);
  }

  /** The names of the requests that have not yet succeeded. */
  get open(): readonly string[] {
    // In a fuzz trial, two payloads may share an idempotency key.
    // Once one succeeds, the other must not retry until the key expires.
    const workOf = (name: string) => (isGenerated(this.trial.plan) && this.setting.requests.named(name).key) || name;
    const isDone = (name: string) =>
      this.end.responses.some(({ member, reading }) => workOf(member) === workOf(name) && reading === "success");
    return [...this.#members.keys()].filter((name) => !isDone(name) && name !== this.trial.plan.cleanup);
  }

  /** Whether the request succeeded, and the stores changed. */
  hasTakenEffect(name: string): boolean {
    return this.end.changes.length > 0 && this.#successes.has(name);
  }

  /** For how long the contract promises to keep a key. */
  get retentionMs(): number {
    const { retentionMs } = this.setting.service.target.contract;
    return retentionMs === "undocumented" ? Infinity : retentionMs;
  }

  get hasMetRateLimit(): boolean {
    if (this.setting.learnt.hasQuota && this.target.state.isEdited) return false;
    if (this.trial.plan.story === AFTER_RATE_LIMIT) return false;
    // A service may pass on the 429 of its provider.
    if (this.trial.plan.steps.some((step) => step.do === "fail" && step.fault.form === "throttle")) return false;
    return this.end.responses.some(({ status }) => status === TOO_MANY_REQUESTS);
  }

  memberOf(name: string): Member {
    const fixed = this.setting.requests.named(name);
    const message = () => ({ request: this.#toSend(fixed), id: fixed.key ?? null });
    return remembered(this.#members, name, () => ({ name, way: "request", message }));
  }

  /** Lets the name stand for another request from now on. */
  forget(name: string): void {
    this.#members.delete(name);
  }

  #toSend({ request, follows, sign }: FixedRequest): HttpRequest {
    const response = follows && this.#successes.get(follows.member);
    const own = response ? follows.after(response) : request;
    const { aliases, signIns } = this.target;
    const sent = aliases.toService(signIns.toService(own));
    return sent === own ? own : (sign?.(sent) ?? sent);
  }

  /** How many replicas get the requests of this play. */
  get replicas(): number {
    const { crossesReplicas, staysOnReplica } = this.trial.plan;
    if (crossesReplicas) return this.setting.service.running.urls.length;
    return staysOnReplica ? 1 : this.setting.learnt.replicas;
  }

  /** Sends the named requests simultaneously, spread over the replicas from `replica` onwards. */
  async send(names: readonly string[], replica: number, options: SendOptions = {}): Promise<readonly ReadResponse[]> {
    const { target, service, requests, controlRuns } = this.setting;
    await target.signIns.renewFor(names.map((name) => requests.named(name).request));
    const { isOneReplica, isThroughLink = false, isFaulted = false, delayMs = 0, hangsUp } = options;
    await target.waits.untilUp();
    const members = names.map((name) => this.memberOf(name));
    const built = members.map((member, at) => {
      const isPinned = target.origin.pinnedRoutes.has(requests.named(member.name).route);
      const one = this.trial.build(member, isPinned ? 0 : (replica + (isOneReplica ? 0 : at)) % this.replicas);
      const [{ attempt, job }, tookMs] = [requests.named(member.name), controlRuns.baselineMsOf(member.name)];
      const abortAfterMs = GIVES_UP.ms + GIVES_UP.times * tookMs + delayMs + 2 * this.rivalPatienceMs;
      const abort = hangsUp ? { abortAfterMs: 0, abortSince: hangsUp } : { abortAfterMs };
      const open = job && (() => target.jobClock.exchange(job, one.attempt.replica, abortAfterMs));
      return { ...one, attempt: { ...one.attempt, ...attempt }, ...abort, isThroughLink, ...(open && { open }) };
    });
    const [from, follows] = [performance.now(), this.end.responses.length];
    const received = await target.gate.asking(() => this.trial.sendBuilt(members, built));
    const outcomes = received.map((one) => target.signIns.fromService(target.aliases.fromService(one)));
    service.signal.throwIfAborted();
    const read = names.flatMap((name, at) => (outcomes[at] ? this.#read(name, outcomes[at], isFaulted, follows) : []));
    for (const { member, reading } of read) {
      const step = target.origin.lastLateSteps.get(member);
      if (step !== undefined && reading === "success") target.gate.expected.add(step);
      const { route } = this.setting.requests.named(member);
      if (route !== this.setting.requests.main.route && reading === "success")
        target.gate.rivalQuietMs = Math.max(target.gate.rivalQuietMs, target.origin.lateQuietMs.get(route) ?? 0);
    }
    this.tookMs = performance.now() - from;
    this.isHanging = this.tookMs >= GIVES_UP.ms && outcomes.some(({ kind }) => kind !== "responded");
    this.#hasMissedJob ||= outcomes.some(({ kind }, at) => kind === "refused" && built[at]?.open);
    if (this.trial.hasOverlapped) this.end.hasOverlapped = true;
    this.outcomes.push(...outcomes);
    this.end.responses = [...this.end.responses, ...read.filter(({ member }) => member !== this.trial.plan.cleanup)];
    return read;
  }

  /** Sends the named request once more, without adding the response to the trial's `responses`. */
  async repeat(member: string): Promise<ReadResponse | undefined> {
    const [{ responses, repeat }, { isHanging }, isNew] = [this.end, this, !this.#members.has(member)];
    // The sent requests identify a trial, so they include only its first final retry.
    if (repeat !== undefined || isNew) this.#unlisted.add(this.trial.sentCount);
    const [response] = await this.send([member], this.outcomes.length);
    [this.end.responses, this.isHanging] = [responses, isHanging];
    if (isNew) this.#members.delete(member);
    return response;
  }

  /**
   * Backdates the timestamps that this trial stored, by `ms` in total.
   * `wakesQueues` restarts the workers so that they notice.
   */
  async ageTo(ms: number, wakesQueues = true): Promise<void> {
    const at = this.setting.service.now();
    const mayMove = (epochMs: number, site: string): boolean => {
      if (this.setting.learnt.keptTimes.has(site)) return false;
      if (!this.agedTimes.has(site)) this.agedTimes.set(site, epochMs <= Date.now());
      return true;
    };
    const backdate = async () => {
      if (this.setting.learnt.advance && !this.end.agedMs) await this.#advanceTimes(this.setting.learnt.advance);
      this.#callsBeforeAgeing ??= this.setting.service.running.dependencies?.log.calls.length;
      const [moreMs, given] = [ms - (this.end.agedMs ?? 0), this.givenStates[this.agedStates.length]];
      this.agedStates.push(await this.target.state.age(this.base, moreMs, wakesQueues, mayMove, given));
      return [...this.agedTimes.keys()];
    };
    await (this.rules ? this.rules.across(backdate) : backdate());
    for (const job of this.setting.requests.main.rescuers ?? []) await this.target.jobClock.runAside(job);
    this.end.agedMs = ms;
    this.hasAgedSuccess ||= ms > this.retentionMs && this.end.responses.some(({ reading }) => reading === "success");
    if (this.end.isSecondPlay) this.end.ageings = [...(this.end.ageings ?? []), { at, ms }];
  }

  async #advanceTimes({ sites, ms, waitMs }: Advance): Promise<void> {
    const { target, service } = this.setting;
    await target.state.age(this.base, -ms, false, (_, site) => sites.includes(site));
    await sleep(waitMs, undefined, { signal: service.signal });
  }

  /** Reads the stores, and returns what has changed since the checkpoint. */
  async look(): Promise<TrialEnd["changes"]> {
    const { service, target, requests, learnt, baselines } = this.setting;
    const [startedAt, now] = [performance.now(), await target.state.checkpoint()];
    this.onLook?.(startedAt, now);
    const members = [...this.#members.keys()].map((name) => requests.named(name));
    this.isDoubtful = target.noise.doubts.note(this.base, now, requests.main, members) || this.#hasMissedJob;
    this.guesses = target.noise.guesses.between(this.base, now);
    for (const kind of ["mergedCalls", "droppedCalls", "mismatchedCalls"] as const) {
      const calls = now.states.flatMap((state, at) => state[kind]?.slice(this.base.states[at]?.[kind]?.length) ?? []);
      if (calls.length > 0) this.end[kind] = calls;
    }
    if (this.end.mergedCalls) this.end.mergedFields = Object.assign({}, ...now.states.map((one) => one.mergedFields));
    this.callsAfterAgeing = service.running.dependencies?.log.calls.slice(this.#callsBeforeAgeing ?? Infinity) ?? [];
    this.rows = changedRows(this.base, now);
    for (const [response, outcome] of this.#unverified) {
      response.unstored = learnt.results.unstoredIn(outcome, now);
      if (response.unstored.length === 0 && this.#unverified.delete(response)) delete response.unstored;
    }
    this.end.changes = target.state.changesOfPlay(this.base, now, (place) => baselines.writes(place));
    await this.rules?.look(now);
    this.noteRules();
    return this.end.changes;
  }

  /** Copies the latest reading of the rules into the record of a trial. */
  noteRules(): void {
    if (this.rules?.broken.length && this.trial.plan.kind !== "clean") this.end.brokenRules = this.rules.broken;
    else delete this.end.brokenRules;
  }

  /** The trial's entry for the history, with the changes from the latest call of `look`. */
  record(): RouteTrial {
    const record = this.trial.record({});
    return { ...record, sent: record.sent.filter((_, at) => !this.#unlisted.has(at)), end: { ...this.end } };
  }

  /** Reads the response that a request got during the recording. */
  recordedResponseOf(member: string): ReadResponse {
    const response = this.#read(member, this.setting.requests.named(member).response, false, 0);
    this.#unverified.delete(response);
    return response;
  }

  #read(member: string, outcome: Outcome, isFaulted: boolean, follows: number): ReadResponse {
    const { learnt, requests, service } = this.setting;
    const recorded = requests.named(member);
    if (outcome.kind !== "responded") return { ...readResponse(recorded, outcome, isFaulted), follows };
    if (!isFaulted) for (const field of varyingFieldsOf(outcome, recorded.response)) learnt.varyingFields.add(field);
    const isOwn = recorded.route === requests.main.route;
    const idFields = [...(recorded.idFields ?? []), ...(isOwn ? learnt.results.watched : [])];
    const volatile = [...(requests.main.volatile ?? []), ...(isOwn ? learnt.results.traces : [])];
    const response = {
      ...readResponse({ ...recorded, varyingFields: learnt.varyingFields, idFields, volatile }, outcome, isFaulted),
      ...signalsOf(outcome, recorded.response, service.target.contract, volatile),
      follows,
    };
    if (response.reading === "success") this.#successes.set(member, outcome);
    // A job's 202 and its final result may name different objects.
    const hasUsualForm = response.status < 300 && (response.status === 202) === (recorded.response.status === 202);
    if (isOwn && response.reading === "success" && hasUsualForm) this.#unverified.set(response, outcome);
    return response;
  }
}
