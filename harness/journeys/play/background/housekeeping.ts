/**
 * Tells work from housekeeping, which is what a service sends whether or not a request has come. No play waits for its end,
 * and no trial holds or fails it. What it writes is compared like any other write. Three kinds of evidence count:
 *
 * - polls.ts: the statement came before the first request, or again although nothing had happened.
 * - heartbeats.ts: it follows a clock.
 * - It only keeps the books of a queue that has no running job, and it has found nothing.
 */
import { rowsIn } from "../../../store-proxy/held-session.ts";
import type { Statement } from "../../../store-proxy/statement.ts";
import type { Passing } from "../../../store-proxy/statement-watch.ts";
import { keepsBooksOfQueue } from "../../../stores/list.ts";
import type { Process } from "./job-pace.ts";
import type { Polls } from "./polls.ts";

/** The replies of Redis to a command that has found nothing. */
const NOTHING = ["null", "empty", "0"];

interface Observation {
  readonly process: Process;
  readonly at: number;
  readonly result: string;
  readonly mayHaveWritten: boolean;
  /** No request has come yet. */
  readonly isUnasked: boolean;
  /** A request in flight may have sent it. */
  readonly mayBeAsked: boolean;
  /** A poll of its process has found a job in this play. */
  readonly isInJob: boolean;
  /** Workers wait in the store, so a job can begin without a poll. */
  readonly hasWaitingWorkers: boolean;
}

/** Learns from a statement that has its result. True: it was housekeeping. */
export function noteStatement(polls: Polls, name: string, statement: Statement, seen: Observation): boolean {
  const { result, mayBeAsked } = seen;
  const isFruitless = statement.namesKeys ? NOTHING.includes(result) : rowsIn(result) === 0;
  const isOfQueue = isBookkeeping(statement);
  const hasNoJob = polls.areQueuesEmpty || !(seen.isInJob || seen.hasWaitingWorkers);
  const isChore = isOfQueue && hasNoJob && !mayBeAsked && (isFruitless || result === "OK");
  const isUnasked = seen.isUnasked && (isFruitless || !seen.mayHaveWritten);
  polls.note(name, statement, { ...seen, isUnasked, isOfQueue, isChore });
  return polls.has(name) ? polls.isIdle(name, result) : polls.heartbeats.note(name, { ...seen, isFruitless });
}

/** A client sends a script whole, and later by its hash. A worker polls each of its queues with the same text. */
export function pollNameOf({ name, step: { statement } }: Passing): string {
  if (!statement.namesKeys) return name;
  const text = statement.text.replace(/^eval(sha)? /, "eval ");
  return isBookkeeping(statement) ? `${text.replace(/ .*/s, "")} ${keysOf(statement).join(" ")}` : text;
}

function isBookkeeping(statement: Statement): boolean {
  return statement.namesKeys === true && keepsBooksOfQueue(keysOf(statement));
}

function keysOf({ reads, writes }: Statement): readonly string[] {
  return [...reads, ...writes];
}
