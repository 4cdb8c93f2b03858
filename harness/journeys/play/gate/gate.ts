/**
 * Every statement and call of a service passes here while its trials run on checkpoints. The gate knows when the
 * service is at work, stops it for a restore, and holds or fails one chosen point.
 */

import type { CallFaults, Passage } from "../../../environment/dependencies/call-faults.ts";
import type { SeenCall } from "../../../environment/dependencies/seen-call.ts";
import type { RunningTarget } from "../../../environment/running-target.ts";
import { until } from "../../../environment/until.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { placeWrittenBy } from "../../../runner/trials/handler-fault.ts";
import { type HeldSession, rowsIn, type StepResult } from "../../../store-proxy/held-session.ts";
import { type Decision, type Passing, type Position, StatementWatch } from "../../../store-proxy/statement-watch.ts";
import { namesQueue } from "../../../stores/list.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { noteStatement, pollNameOf } from "../background/housekeeping.ts";
import { JobPace, type Process } from "../background/job-pace.ts";
import { FOUND_JOB, kindOf, type TimedStep } from "../background/pauses.ts";
import { ANY_KEY, type Polls, tablesOf } from "../background/polls.ts";
import { Sweeps } from "../background/sweeps.ts";
import { OpenWrites } from "./open-writes.ts";
import { isSamePoint, outlineOf } from "./point-names.ts";

/** A statement or a transaction that is silent for this long is stuck. */
const STUCK_MS = 2_000;
/** On a busy machine, a handler that goes on after its response may be silent for this long. */
const EXPECTED_MS = 600;
/** Limit for a poll that waits until the job of another process has ended. */
const TURN_MS = 500;
/** Ends the name of a command with which a worker keeps the books of its queue. */
const OF_QUEUE = " of the queue";

/** A `deadlock` is for a statement. The last two are for a call. */
export type Action = "go" | "fail" | "cut" | "deadlock" | "decline" | "throttle";
type Numbered = NonNullable<HandlerPoint["statement"]>;

export interface Breakpoint {
  readonly at: HandlerPoint;
  readonly isAfter: boolean;
  /** The statement or the call waits for it. */
  onHit(process: Process): Promise<Action>;
}

interface Flight {
  readonly process: Process;
  readonly at: number;
  /** Undefined: it is a poll. */
  readonly statement: Numbered | undefined;
  readonly outline: Numbered | undefined;
  readonly timed: TimedStep | undefined;
}

export class Gate implements Disposable {
  /** What the service did since `reset`, without its polls. */
  observed: ObservedStep[] = [];
  /** Since `reset`: each step, with the silence before it. */
  timeline: TimedStep[] = [];
  /** The names of steps that should follow the responses so far. */
  readonly expected = new Set<string>();
  readonly job = new JobPace();
  /** No request has come yet. */
  isUnasked = false;
  /** How often a worker has begun to wait in a store for a job. */
  waitsForJobs = 0;
  readonly readTables = new Set<string>();
  readonly sweeps = new Sweeps();
  /** While it is set, each call to this place fails, and is counted. */
  outage: { readonly place: string; failed: number } | undefined;
  readonly #polls: Polls;
  /** The workers of a queue. They may begin a job before its request has a response. */
  readonly #consumers: Set<Process>;
  readonly #stop: () => void;
  readonly #flights = new Map<HeldSession | SeenCall, Flight>();
  readonly #writes = new OpenWrites();
  /** The open transactions that have changed or locked something. */
  readonly #locking = new Set<HeldSession>();
  /** The tables that the last poll of each process has changed when it found work. */
  readonly #claims = new Map<Process, readonly string[]>();
  readonly #counts = new Map<string, number>();
  #breakpoint: Breakpoint | undefined;
  readonly #held = new Set<HeldSession | SeenCall>();
  #pause: { readonly over: Promise<unknown>; isForAll: boolean } | undefined;
  #requests = 0;
  #activeAt = performance.now();

  constructor({ storeProxies, workers, dependencies, processor, broker }: RunningTarget, polls: Polls) {
    this.#consumers = new Set(broker ? workers?.all.map(({ name }) => name) : []);
    this.#polls = polls;
    const beside = (workers?.all ?? []).flatMap(({ name, proxy }) => (proxy ? { name, proxy } : []));
    const processOf = ({ replica }: Passing): Process => beside[replica - storeProxies.length]?.name ?? replica;
    const stop = new StatementWatch([...storeProxies, ...beside.map(({ proxy }) => proxy)], {
      ownerOf: () => null,
      likelyOwnerOf: () => null,
      holdsBackground: true,
      decide: async (passing, _, result): Promise<Decision> => {
        const action = await (result
          ? this.#afterStatement(passing, result)
          : this.#beforeStatement(passing, processOf(passing)));
        return action === "go" || action === "cut" || action === "deadlock" ? action : "refuse";
      },
      failed: ({ step }) => {
        if (this.#flights.get(step.session)?.statement) this.touch();
        this.#flights.delete(step.session);
        this.#writes.noteFailure(step.session);
      },
    }).begin();
    const faults = dependencies?.faults ?? processor?.faults;
    if (faults) faults.decide = (call, position) => this.#atCall(call, position, faults);
    this.#stop = () => {
      stop();
      if (faults) faults.decide = undefined;
    };
  }

  /** Such a queue retries its jobs by timers in the memory of a worker. */
  get hasQueue(): boolean {
    return this.waitsForJobs > 0;
  }

  get silentMs(): number {
    return performance.now() - this.#activeAt;
  }

  /** The sessions whose statement is at the store. */
  get sessionsAtWork(): readonly HeldSession[] {
    return [...this.#flights.keys()].flatMap((one) => ("pid" in one && !this.#held.has(one) ? one : []));
  }

  /** What a breakpoint holds does not count. */
  isQuiet(quietMs: number): boolean {
    for (const session of this.#locking) if (session.isEnded || !session.isInTransaction) this.#locking.delete(session);
    for (const session of this.sessionsAtWork) if (session.isEnded) this.#flights.delete(session);
    const open = [...this.#flights.keys(), ...(this.#held.size > 0 ? [] : this.#locking)];
    const leastMs = open.some((one) => !this.#held.has(one)) ? STUCK_MS : this.job.quietMs;
    const isUnfinished =
      this.#held.size === 0 && [...this.expected].some((name) => this.timeline.every((one) => one.name !== name));
    return this.silentMs >= Math.max(quietMs, leastMs, isUnfinished ? EXPECTED_MS : 0);
  }

  touch(): void {
    this.#activeAt = performance.now();
  }

  reset(): void {
    this.observed = [];
    this.#claims.clear();
    this.outage = undefined;
    this.timeline = [];
    this.expected.clear();
    this.job.worker = undefined;
    this.#counts.clear();
    this.#polls.disturb();
  }

  /** Points are counted from now on. The returned function takes the breakpoint away. */
  arm(breakpoint: Breakpoint): () => void {
    this.#counts.clear();
    this.#breakpoint = breakpoint;
    return () => {
      this.#breakpoint = undefined;
    };
  }

  /** For a request or a start. What the service sends meanwhile is no late work and no new poll. */
  async asking<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#requests += 1;
    try {
      return await work();
    } finally {
      this.#requests -= 1;
      this.#polls.disturb();
      this.touch();
    }
  }

  /** Lets the running jobs end and no new one begin. Then all statements wait for `work`. */
  async paused<Value>(quietMs: number, work: () => Promise<Value>): Promise<Value> {
    const done = until(() => this.isQuiet(quietMs), 2 * STUCK_MS + quietMs).then(() => {
      pause.isForAll = true;
      return work();
    });
    const pause = { over: Promise.allSettled([done]), isForAll: false };
    this.#pause = pause;
    return done.finally(() => {
      this.#pause = undefined;
    });
  }

  [Symbol.dispose](): void {
    this.#stop();
  }

  async #beforeStatement(passing: Passing, process: Process): Promise<Action> {
    const { session, statement } = passing.step;
    if (statement.waitsInStore) {
      this.waitsForJobs += 1;
      if (typeof process === "string") this.#consumers.add(process);
      return "go";
    }
    // The late writes of two duplicates can look like a poll. A trial must still reach that statement.
    const isAwaited = !statement.namesKeys && this.#breakpoint?.at.statement?.name === passing.name;
    const pollName = pollNameOf(passing);
    const isPoll = this.#polls.has(pollName) || this.#polls.heartbeats.isDue(pollName, process);
    const mayWait = !this.#locking.has(session) && statement.kind !== "commit" && statement.kind !== "rollback";
    // Two processes that take one job by chance would make a duplicate look normal. A trial arranges that race.
    const turnEnd = performance.now() + TURN_MS;
    while (mayWait) {
      if (this.#pause && (isPoll || this.#pause.isForAll)) await this.#pause.over;
      else if (!isPoll || this.#isTurnOf(process) || performance.now() > turnEnd) break;
      await until(() => this.#isTurnOf(process), TURN_MS);
    }
    // The key in a command differs from one play to the next.
    const name = statement.namesKeys ? statement.text.replace(/(sha)? .*/s, "") : passing.name;
    const isOfQueue =
      this.#consumers.has(process) && statement.namesKeys && namesQueue([...statement.reads, ...statement.writes]);
    if (isPoll && !isAwaited) return this.#begin(session, process);
    return this.#begin(
      session,
      process,
      isOfQueue ? name + OF_QUEUE : name,
      { name: pollName, kind: kindOf(statement) },
      outlineOf(passing, this.#writes.tablesOf(session)),
    );
  }

  #isTurnOf(process: Process): boolean {
    if (this.#held.size > 0) return true;
    const isPolling = [...this.#flights.values()].some((one) => one.process !== process && !one.statement);
    return !isPolling && ((this.job.worker ?? process) === process || this.isQuiet(0));
  }

  async #afterStatement(passing: Passing, result: StepResult): Promise<Action> {
    const { session, statement } = passing.step;
    const flight = this.#flights.get(session);
    if (flight === undefined) return "go";
    const name = pollNameOf(passing);
    const written = placeWrittenBy(passing, result);
    if (this.#requests > 0 || this.#held.size > 0) this.#polls.disturb();
    const isHousekeeping = noteStatement(this.#polls, name, statement, {
      ...flight,
      result: result.result,
      mayHaveWritten: written !== undefined,
      isUnasked: this.isUnasked,
      mayBeAsked: this.#requests > 0 && typeof flight.process === "number",
      isInJob: this.job.worker === flight.process,
      hasWaitingWorkers: this.hasQueue,
    });
    if (this.#requests === 0 && rowsIn(result.result) === 0) this.#polls.noteFruitless(name, statement);
    this.sweeps.note(name, statement, { ...flight, isUnasked: this.#requests === 0 || this.#polls.has(name) });
    if (isHousekeeping && !this.#writes.has(session)) this.#takeBack(flight, statement.namesKeys);
    else {
      if (!flight.statement && rowsIn(result.result) !== 0) this.#noteJob(flight.process);
      this.#noteStep(flight, name);
      const point = this.#writes.pointOf(passing, flight.statement?.name ?? name, written);
      if (statement.locks && session.isInTransaction) this.#locking.add(session);
      if (written && !this.isUnasked) this.#polls.noteWrite();
      if (written && statement.namesKeys) this.#polls.noteQueues(false, flight.at);
      // A restarted worker has a new heartbeat, which is no known poll. The jobs of its queue have their own wait.
      if (point?.commits && !flight.statement?.name.endsWith(OF_QUEUE))
        this.#polls.wrote(statement.namesKeys ? [ANY_KEY] : point.commits);
      if (point) this.#observe(flight, point);
    }
    if (!session.isInTransaction) this.#locking.delete(session);
    if (!statement.text.startsWith("insert")) for (const table of tablesOf(statement)) this.readTables.add(table);
    return this.#pass(session, flight, true);
  }

  async #atCall(call: SeenCall, position: Position, faults: CallFaults): Promise<Passage> {
    const [flight, place, isEffect] = [this.#flights.get(call), siteOf(call), call.noun !== null];
    if (position === "before" || flight === undefined) return this.#beforeCall(call, faults);
    this.#polls.disturb();
    this.#noteStep(flight, place);
    this.#observe(flight, { at: { kind: isEffect ? "call" : "lookup", place }, tables: [], isDurable: isEffect });
    return (await this.#pass(call, flight, true)) === "go" ? "go" : "close";
  }

  async #beforeCall(call: SeenCall, faults: CallFaults): Promise<Passage> {
    // An ageing writes the state of the mock back, which would erase this call.
    if (this.#pause?.isForAll) await this.#pause.over;
    if (this.outage?.place === siteOf(call)) {
      this.outage.failed += 1;
      this.#polls.disturb();
      this.touch();
      return "fail";
    }
    const site = siteOf(call);
    const action = await this.#begin(call, call.worker ?? call.replica ?? 0, site, { name: site, kind: site });
    if (action !== "decline" && action !== "throttle") return action === "go" ? "go" : "fail";
    faults.force(call, { do: action === "decline" ? action : "throttle-before" });
    return "go";
  }

  #begin(
    source: HeldSession | SeenCall,
    process: Process,
    name?: string,
    step?: Omit<TimedStep, "afterMs">,
    outline?: string,
  ): Promise<Action> {
    const statement = this.#numbered(name);
    const timed = step && {
      ...step,
      isOfWorker: typeof process === "string",
      afterMs: this.#requests === 0 ? this.silentMs : 0,
    };
    if (timed) {
      this.timeline.push(timed);
      this.touch();
    }
    const flight = { process, at: performance.now(), statement, outline: this.#numbered(outline), timed };
    this.#flights.set(source, flight);
    return this.#pass(source, flight, false);
  }

  #noteJob(process: Process): void {
    this.job.worker = process;
    this.timeline.push(FOUND_JOB);
    if (!this.isUnasked) this.#polls.heartbeats.noteCause();
  }

  /** Only its result has shown that it is housekeeping. A command of Redis shares its name with those of the work. */
  #takeBack({ statement, timed }: Flight, isCommand = false): void {
    if (timed) timed.isHousekeeping = true;
    if (isCommand && statement && this.#counts.get(statement.name) === statement.nth)
      this.#counts.set(statement.name, statement.nth - 1);
  }

  #numbered(name: string | undefined): Numbered | undefined {
    if (name === undefined) return undefined;
    const nth = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, nth);
    return { name, nth };
  }

  async #pass(
    source: HeldSession | SeenCall,
    { statement, outline, process }: Flight,
    isAfter: boolean,
  ): Promise<Action> {
    const breakpoint = this.#breakpoint;
    const isDue = breakpoint?.isAfter === isAfter && isSamePoint(breakpoint.at, { statement, outline });
    let action: Action = "go";
    if (breakpoint && isDue) {
      this.#breakpoint = undefined;
      this.#held.add(source);
      action = await (breakpoint.at.isLate
        ? this.job.heldDuring(() => breakpoint.onHit(process))
        : breakpoint.onHit(process));
      this.#held.delete(source);
      this.#polls.disturb();
      this.touch();
    }
    const isAnswered = action === "go" || action === "decline" || action === "throttle";
    if (isAfter || !isAnswered) this.#flights.delete(source);
    return action;
  }

  #noteStep({ process, statement }: Flight, name: string): void {
    this.job.noteStep(process, name, this.#requests > 0 && statement !== undefined);
    this.touch();
  }

  #observe({ statement, outline, process }: Flight, point: ObservedStep): void {
    if (statement === undefined) {
      if (point.commits) this.#claims.set(process, point.commits);
      return;
    }
    const claimed = this.#claims.get(process);
    const isLate = this.#requests === 0 || this.job.worker !== undefined || this.#consumers.has(process);
    // Celery and RQ lose a job between the pop and their own note of it. No code of the service can change that.
    if (statement.name.endsWith(OF_QUEUE) && !this.observed.some(({ at }) => at.isLate)) return;
    const { kind, place } = point.at;
    const alike = this.observed.filter(
      ({ at }) => at.kind === kind && at.place === place && Boolean(at.isLate) === isLate,
    );
    this.observed.push({
      ...point,
      ...(isLate && claimed && { claimed }),
      at: { ...point.at, statement, ...(outline && { outline }), nth: alike.length + 1, ...(isLate && { isLate }) },
    });
  }
}
