/**
 * Learns which statements a service sends by itself: those that come again with the same result although nothing has
 * happened. Work has ended when each poll has looked at what was written, so no wait needs a guess.
 */

import type { Statement } from "../../../store-proxy/statement.ts";
import { Heartbeats } from "./heartbeats.ts";

/** A loop in a job repeats a statement sooner. */
const PERIOD_MS_MIN = 15;
/** A job may read several rows with one statement. After the first request, a new poll must recur for this long. */
const RECURS_MS_MIN = 400;
/** A poll that is this much later than usual has stopped. */
const LATE = { times: 2, ms: 300 };
/** A poll that has not come for this long after a restart has named the process which has ended. */
const GONE = { times: 5, ms: 3_000 };
const GAPS_KEPT = 12;
/** Stands for a write whose tables are not known. */
export const ANY_TABLE = "*";
/** Stands for a write to Redis. No poll of a table can find it. */
export const ANY_KEY = "any key";

interface Seen {
  readonly process: unknown;
  readonly at: number;
  readonly result: string;
  /** No request has come yet, so one observation is enough. */
  readonly isUnasked: boolean;
  /** It names only the bookkeeping of a queue whose jobs a checkpoint shows. */
  readonly isOfQueue?: boolean;
  /** That queue had no running job, so one observation is enough. */
  readonly isChore?: boolean;
}

interface Observation {
  readonly at: number;
  readonly result: string;
  readonly epoch: number;
  /** The first observation in this epoch with this result. */
  readonly since: number;
}

interface Poll {
  readonly tables: readonly string[];
  readonly namesKeys: boolean;
  readonly isOfQueue: boolean;
  /** It was only seen to keep the books of its queue. That does not make the service one that polls for work. */
  isChore: boolean;
  /** What it gets when there is no work. */
  readonly idleResults: Set<string>;
  /** Infinity: no process has sent it twice yet. */
  periodMs: number;
  gapsMs: readonly number[];
  sentAt: number;
}

export class Polls {
  readonly heartbeats = new Heartbeats();
  readonly #polls = new Map<string, Poll>();
  /** The polls that have found work. */
  readonly #fruitful = new Set<Poll>();
  /** By statement, and then by process. */
  readonly #last = new Map<string, Map<unknown, Observation>>();
  readonly #writtenAt = new Map<string, number>();
  /** By statement: the tables of those that came without a request and found nothing, as an idle sweep does. */
  readonly #fruitless = new Map<string, readonly string[]>();
  #epoch = 0;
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

  /** The longest period of a poll that has found work so far, with room for a late one. */
  get jobPeriodMs(): number {
    return LATE.times * Math.max(0, ...[...this.#fruitful].map(({ periodMs }) => periodMs));
  }

  has(name: string): boolean {
    return this.#polls.has(name);
  }

  reads(table: string): boolean {
    return [...this.#polls.values()].some(({ tables, isChore }) => tables.includes(table) && !isChore);
  }

  isIdle(name: string, result: string): boolean {
    return this.#polls.get(name)?.idleResults.has(result) ?? false;
  }

  /** Something has happened that can explain the next statements. */
  disturb(): void {
    this.noteWrite();
    this.heartbeats.noteCause();
  }

  /** A write can explain the next statements too, but it may be a heartbeat itself. */
  noteWrite(): void {
    this.#epoch += 1;
  }

  /** `at`: when the reading of the queues began. */
  noteQueues(areEmpty: boolean, at: number): void {
    this.#emptyAt = areEmpty ? at : -Infinity;
  }

  wrote(tables: readonly string[]): void {
    for (const table of tables) this.#writtenAt.set(table, performance.now());
  }

  /** A process has started again, so each poll may come back. */
  noteStart(at = performance.now()): void {
    this.#startedAt = at;
  }

  forgetWrites(): void {
    this.#writtenAt.clear();
    this.#emptyAt = -Infinity;
  }

  note(name: string, statement: Statement, seen: Seen): void {
    const { process, at, result, isUnasked, isOfQueue = false, isChore = false } = seen;
    const byProcess = this.#last.get(name) ?? new Map<unknown, Observation>();
    const last = byProcess.get(process);
    const since = last?.result === result && last.epoch === this.#epoch ? last.since : at;
    this.#last.set(name, byProcess.set(process, { at, result, since, epoch: this.#epoch }));
    const gapMs = last?.result === result ? at - last.at : 0;
    const leastMs = this.has(name) ? PERIOD_MS_MIN : RECURS_MS_MIN;
    const recurs = gapMs >= PERIOD_MS_MIN && at - since >= leastMs;
    const isIdle = isUnasked || recurs || isChore;
    if (isIdle && !this.has(name))
      this.#polls.set(name, {
        // A heartbeat finds no work, so no play waits for it.
        tables: /^(publish|ping)\b/.test(statement.text) ? [] : tablesOf(statement),
        namesKeys: statement.namesKeys === true,
        isOfQueue,
        isChore,
        idleResults: new Set(),
        periodMs: Infinity,
        gapsMs: [],
        sentAt: at,
      });
    const poll = this.#polls.get(name);
    if (poll === undefined) return;
    if (isIdle) poll.idleResults.add(result);
    else if (!poll.idleResults.has(result)) this.#fruitful.add(poll);
    if (recurs || this.#fruitful.has(poll)) poll.isChore = false;
    poll.sentAt = Math.max(poll.sentAt, at);
    if (gapMs < PERIOD_MS_MIN || !poll.idleResults.has(result)) return;
    poll.gapsMs = [...poll.gapsMs, gapMs].slice(-GAPS_KEPT);
    // A restore or a busy machine delays one poll, so that one gap is too long and the next too short.
    poll.periodMs = poll.gapsMs.toSorted((one, other) => other - one)[Math.floor(poll.gapsMs.length / 3)] ?? gapMs;
  }

  noteFruitless(name: string, statement: Statement): void {
    this.#fruitless.set(name, tablesOf(statement));
  }

  /** The statements on this table that may be sweeps, and that came too seldom to count as polls. */
  rareOn(table: string): readonly string[] {
    return [...this.#fruitless].flatMap(([name, tables]) => (tables.includes(table) && !this.has(name) ? name : []));
  }

  /** A poll of at most this period has not looked at the last writes yet. */
  isAnyDue(periodMsMax: number): boolean {
    const { areQueuesEmpty } = this;
    return [...this.#polls.values()].some((poll) => {
      if (poll.periodMs > periodMsMax || (poll.isOfQueue && areQueuesEmpty)) return false;
      const writtenAt = this.#lastWriteFor(poll);
      const isExpected = performance.now() < writtenAt + LATE.times * poll.periodMs + LATE.ms;
      const isGone =
        poll.sentAt < this.#startedAt && writtenAt - this.#startedAt > GONE.times * poll.periodMs + GONE.ms;
      return poll.sentAt < writtenAt && isExpected && !isGone;
    });
  }

  /** A poll that names one of these tables, and that has not looked at the last writes. */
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

export function tablesOf({ reads, writes, namesKeys, touchesAll }: Statement): readonly string[] {
  return namesKeys ? [ANY_TABLE] : [...writes, ...reads, ...(touchesAll ? [ANY_TABLE] : [])];
}
