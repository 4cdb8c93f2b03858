/**
 * Learns the polling statements of a service: those that recur with the same result while it is idle.
 * Background work has ended once every poll has run after the last write, so trials need no fixed sleep.
 */

import type { Statement } from "../../../service/store-proxy/statement.ts";
import { polledListOf } from "../../../service/stores/list.ts";
import { Heartbeats } from "./heartbeats.ts";
import { noteGap, type Pace, PERIOD_MS_MIN, PollLanes } from "./poll-lanes.ts";

/** The longest polling interval that trials wait for. Waiting longer would make every trial too slow. */
export const POLL_MS_MAX = 3_000;
/** After the first request, a statement must recur for this long to count as polling, because a job may repeat one too. */
const RECURS_MS_MIN = 400;
/** A poll that is this much later than usual has stopped. */
const LATE = { times: 2, ms: 300 };
/** A poll that stays away this long after a restart is gone. Its text probably contained the id of the old process. */
const GONE = { times: 5, ms: 3_000 };
/** This many gaps show the interval of a worker that sleeps for a random time. */
const GAPS_OF_WORKER = 5;
/** Stands for a write whose tables are not known. */
export const ANY_TABLE = "*";
/** The placeholder for any write to Redis, which a poll of a SQL table cannot see. */
export const ANY_KEY = "any key";

interface Seen {
  readonly process: unknown;
  readonly at: number;
  readonly result: string;
  /** The statement with its values. */
  readonly identity?: string | undefined;
  /** Whether the first request is still to come. Until then, a single occurrence marks a statement as polling. */
  readonly isUnasked: boolean;
  /** Whether the command touches only the internal keys of a known job queue. */
  readonly isOfQueue?: boolean;
  /** Whether the command maintained a queue without a running job. A single occurrence then marks it as polling. */
  readonly isChore?: boolean;
}

interface Observation {
  readonly at: number;
  readonly result: string;
  readonly epoch: number;
  /** When the statement first returned this result after the last request or write. */
  readonly since: number;
}

interface Poll extends Pace {
  readonly tables: readonly string[];
  readonly namesKeys: boolean;
  readonly isOfQueue: boolean;
  /** Whether long-polls.ts may hold this poll. */
  readonly isLong: boolean;
  /** Whether the statement was only seen to maintain a queue, which does not show that the service polls for work. */
  isChore: boolean;
  /** The results that the poll returns when there is no work. */
  readonly idleResults: Set<string>;
  readonly lanes: PollLanes;
}

export class Polls {
  readonly heartbeats = new Heartbeats();
  /**
   * True while Idemproof suspends the service's timed jobs, so that only trials start them. A statement that repeats
   * less often than every `POLL_MS_MAX` may belong to one of these jobs, even if it also ran at startup. So it then
   * does not count as polling, unless it reads a queue.
   */
  skipsSlowOnes = false;
  /** When polls were last fired early. A gap between polls that spans this moment is not their real interval. */
  firedAt = -Infinity;
  /** When the service last sent a statement that is not a known poll. */
  unknownAt = -Infinity;
  views: readonly string[] = [];
  readonly #polls = new Map<string, Poll>();
  /** The polls that have found work. */
  readonly #fruitful = new Set<Poll>();
  /** The latest execution of each statement by each process. */
  readonly #last = new Map<string, Map<unknown, Observation>>();
  readonly #writtenAt = new Map<string, number>();
  /** The tables of each statement that ran outside a request and matched no rows, as an idle cleanup task does. */
  readonly #fruitless = new Map<string, readonly string[]>();
  #epoch = 0;
  /** The interval of the long polls, from before the gate first held one. */
  #workerPace: Pick<Poll, "gapsMs" | "periodMs"> | undefined;
  #startedAt = -Infinity;
  /** When a checkpoint last showed that no queue has a job. */
  #emptyAt = -Infinity;

  get size(): number {
    return [...this.#polls.values()].filter(({ isChore }) => !isChore).length;
  }

  get areQueuesEmpty(): boolean {
    return this.#emptyAt > this.#lastWriteAt([ANY_KEY, ANY_TABLE]);
  }

  get hasUnknownPeriod(): boolean {
    return [...this.#polls.values()].some(({ periodMs, isChore }) => periodMs === Infinity && !isChore);
  }

  /** The longest interval among the polls that have found work, with a margin for delays, up to `POLL_MS_MAX`. */
  get jobPeriodMs(): number {
    const paces = [...this.#fruitful].flatMap((poll) => [poll, ...poll.lanes.steady.filter((one) => one.hasFoundWork)]);
    return Math.min(LATE.times * Math.max(0, ...paces.map(({ periodMs }) => periodMs)), POLL_MS_MAX);
  }

  has(name: string): boolean {
    const poll = this.#polls.get(name);
    return poll !== undefined && !(this.skipsSlowOnes && poll.periodMs > POLL_MS_MAX && !poll.isOfQueue);
  }

  /** Whether the gate may hold this poll. The gaps of held polls do not show their interval, so that is learned first. */
  mayHold(name: string): boolean {
    const poll = this.#polls.get(name);
    if (!poll?.isLong) return false;
    if (poll.gapsMs.length >= GAPS_OF_WORKER) this.#workerPace ??= { gapsMs: poll.gapsMs, periodMs: poll.periodMs };
    return this.#workerPace !== undefined;
  }

  reads(table: string): boolean {
    return [...this.#polls.values()].some(({ tables, isChore }) => tables.includes(table) && !isChore);
  }

  /**
   * The tables that the service polls often with a comparison that may depend on the time, such as `due_at < now()`.
   */
  get timedTables(): readonly string[] {
    return [...this.#polls].flatMap(([name, { tables }]) => (this.isQuick(name) && comparesValues(name) ? tables : []));
  }

  /**
   * Whether a poll may find a row of these tables later, because it compares them with the time. True for any table if
   * a poll uses a view, a function, or a script, which may hide that comparison.
   */
  mayFindLater(tables: readonly string[]): boolean {
    if (tables.length === 0) return false;
    if ([ANY_TABLE, ...this.views].some((table) => this.reads(table))) return true;
    return this.timedTables.some((table) => tables.includes(table) || tables.includes(ANY_TABLE));
  }

  /** The frequent polling statements that have a comparison such as `due_at < now()`, and have never found a row. */
  get timedAndIdle(): readonly { readonly name: string; readonly tables: readonly string[] }[] {
    return [...this.#polls].flatMap(([name, poll]) =>
      this.isQuick(name) && comparesValues(name) && !this.#fruitful.has(poll) ? { name, tables: poll.tables } : [],
    );
  }

  /**
   * Whether this polling statement repeats at least every `periodMsMax`. The default is the longest polling interval
   * that trials wait for.
   */
  isQuick(name: string, periodMsMax = POLL_MS_MAX): boolean {
    return (this.#polls.get(name)?.periodMs ?? Infinity) <= periodMsMax;
  }

  /** The polling statements that use this table. */
  statementsOn(table: string): readonly string[] {
    return [...this.#polls].flatMap(([name, { tables }]) => (tables.includes(table) ? name : []));
  }

  isIdle(name: string, result: string): boolean {
    return this.#polls.get(name)?.idleResults.has(result) ?? false;
  }

  /** Records outside activity, such as a request, so that the statements after it are not mistaken for polling. */
  disturb(): void {
    this.noteWrite();
    this.heartbeats.noteCause();
  }

  /** Records a write, so that the statements after it are not mistaken for polling. The write may itself be a heartbeat. */
  noteWrite(): void {
    this.#epoch += 1;
  }

  /** Records whether all job queues were empty at the time `at`. */
  noteQueues(areEmpty: boolean, at: number): void {
    this.#emptyAt = areEmpty ? at : -Infinity;
  }

  wrote(tables: readonly string[]): void {
    for (const table of tables) this.#writtenAt.set(table, performance.now());
  }

  /** Records a process restart, after which the known polls get time to reappear. */
  noteStart(at = performance.now()): void {
    this.#startedAt = at;
  }

  forgetWrites(): void {
    this.#writtenAt.clear();
    this.#emptyAt = -Infinity;
  }

  note(name: string, statement: Statement, seen: Seen): void {
    const { process, at, result, isUnasked, isOfQueue = false, isChore = false } = seen;
    if (this.#polls.has(name) && !this.has(name)) return;
    const byProcess = this.#last.get(name) ?? new Map<unknown, Observation>();
    const last = byProcess.get(process);
    const since = last?.result === result && last.epoch === this.#epoch ? last.since : at;
    this.#last.set(name, byProcess.set(process, { at, result, since, epoch: this.#epoch }));
    const gapMs = last?.result === result ? at - last.at : 0;
    const leastMs = this.has(name) ? PERIOD_MS_MIN : RECURS_MS_MIN;
    const recurs = gapMs >= PERIOD_MS_MIN && at - since >= leastMs;
    const isIdle = isUnasked || recurs || isChore;
    if (isIdle && !this.#polls.has(name))
      this.#polls.set(name, {
        // PUBLISH and PING cannot pick up work, so trials do not wait for them.
        tables: /^(publish|ping)\b/.test(statement.text) ? [] : tablesOf(statement),
        namesKeys: statement.namesKeys === true,
        isOfQueue,
        isLong: polledListOf(statement)?.isPoll === true,
        isChore,
        idleResults: new Set(),
        lanes: new PollLanes(),
        periodMs: Infinity,
        gapsMs: [],
        sentAt: at,
      });
    const poll = this.#polls.get(name);
    if (poll === undefined) {
      this.unknownAt = at;
      return;
    }
    if (isIdle) poll.idleResults.add(result);
    else if (!poll.idleResults.has(result)) this.#fruitful.add(poll);
    if (recurs || this.#fruitful.has(poll)) poll.isChore = false;
    poll.sentAt = Math.max(poll.sentAt, at);
    if (seen.identity && !poll.namesKeys)
      poll.lanes.note(seen.identity, process, at, poll.idleResults.has(result), this.firedAt);
    if (poll.isLong && this.#workerPace) {
      // A queue that had jobs has shown few gaps of its own.
      if (poll.gapsMs.length < GAPS_OF_WORKER) Object.assign(poll, this.#workerPace);
      return;
    }
    if (poll.idleResults.has(result) && at - gapMs > this.firedAt) noteGap(poll, gapMs);
  }

  /**
   * Copies the SQL polls of another environment. Skips Redis polls: one may contain the name of its process, and would
   * then never occur here.
   */
  adopt(other: Polls): void {
    for (const [name, poll] of other.#polls)
      if (!poll.namesKeys && other.isQuick(name) && !this.isQuick(name))
        this.#polls.set(name, { ...poll, idleResults: new Set(poll.idleResults), lanes: new PollLanes() });
  }

  noteFruitless(name: string, statement: Statement): void {
    this.#fruitless.set(name, tablesOf(statement));
  }

  /** The statements on this table that may be periodic cleanups, but ran too rarely to be recognised as polling. */
  rareOn(table: string): readonly string[] {
    return [...this.#fruitless].flatMap(([name, tables]) => (tables.includes(table) && !this.has(name) ? name : []));
  }

  /** Whether some poll with an interval up to `periodMsMax` has yet to run after the latest writes. */
  isAnyDue(periodMsMax: number, mayJobsWait = true): boolean {
    const { areQueuesEmpty } = this;
    return [...this.#polls.values()].some((poll) => {
      if (poll.periodMs > periodMsMax || (poll.isOfQueue && areQueuesEmpty)) return false;
      if (poll.isLong && this.#workerPace && !mayJobsWait) return false;
      const writtenAt = this.#lastWriteFor(poll);
      return [poll, ...poll.lanes.steady].some(({ periodMs, sentAt }) => {
        const isExpected = periodMs <= periodMsMax && performance.now() < writtenAt + LATE.times * periodMs + LATE.ms;
        const goneMs = GONE.times * periodMs + GONE.ms;
        const isGone = sentAt < this.#startedAt && writtenAt - this.#startedAt > goneMs;
        // A lane ends while its statement goes on, as when a parameter is a cursor.
        const hasEnded = poll.sentAt - sentAt > goneMs;
        return sentAt < writtenAt && isExpected && !isGone && !hasEnded;
      });
    });
  }

  /** Finds a poll of these tables that is slower than `periodMsMin` and has not run since the latest writes. */
  overdueAt(tables: readonly string[], periodMsMin: number): string | undefined {
    const isOverdue = (poll: Poll): boolean =>
      poll.periodMs > periodMsMin &&
      poll.tables.some((one) => tables.includes(one)) &&
      poll.sentAt < this.#lastWriteFor(poll);
    return [...this.#polls].find(([, poll]) => isOverdue(poll))?.[0];
  }

  #lastWriteFor({ tables, namesKeys }: Poll): number {
    if (namesKeys && tables.length > 0) return this.#lastWriteAt([ANY_KEY, ANY_TABLE]);
    const names = tables.includes(ANY_TABLE) ? [...this.#writtenAt.keys()] : tables.flatMap((one) => [one, ANY_TABLE]);
    return this.#lastWriteAt(names);
  }

  #lastWriteAt(names: readonly string[]): number {
    return Math.max(...names.map((name) => this.#writtenAt.get(name) ?? -Infinity));
  }
}

export function comparesValues(sql: string): boolean {
  return /(?<![-<>@#=])[<>](?![>@])|\bbetween\b/.test(sql);
}

export function tablesOf({ reads, writes, namesKeys, touchesAll }: Statement): readonly string[] {
  return namesKeys ? [ANY_TABLE] : [...writes, ...reads, ...(touchesAll ? [ANY_TABLE] : [])];
}
