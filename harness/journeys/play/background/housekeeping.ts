/**
 * Separates the work of requests from housekeeping: the statements that a service sends even without a request. Trials
 * neither wait for housekeeping nor inject faults into it, but they do compare what it writes. A statement is
 * housekeeping in three cases:
 *
 * - polls.ts: it came before the first request, or recurred on an idle service.
 * - heartbeats.ts: it comes at a fixed interval.
 * - It only maintains a queue that has no running job, and it has found nothing.
 */
import { rowsIn } from "../../../service/store-proxy/held-session.ts";
import { type Statement, touched } from "../../../service/store-proxy/statement.ts";
import type { Passing } from "../../../service/store-proxy/statement-watch.ts";
import { keepsBooksOfQueue } from "../../../service/stores/list.ts";
import type { Process } from "./job-pace.ts";
import type { Polls } from "./polls.ts";

/** The replies of Redis to a command that has found nothing. */
const NOTHING = ["null", "empty", "0"];

interface Observation {
  readonly process: Process;
  readonly at: number;
  readonly result: string;
  /** The statement with its values. */
  readonly identity?: string;
  readonly mayHaveWritten: boolean;
  /** Whether the service has not yet received its first request. */
  readonly isUnasked: boolean;
  /** Whether the handler of a running request may have sent the statement. */
  readonly mayBeAsked: boolean;
  /** Whether the sending process has picked up a background job during this trial. */
  readonly isInJob: boolean;
  /** Whether workers use blocking reads, such as BRPOP, so that a job can begin without polling. */
  readonly hasWaitingWorkers: boolean;
}

/** Records a finished statement, and returns whether it was background housekeeping. */
export function noteStatement(polls: Polls, name: string, statement: Statement, seen: Observation): boolean {
  const { process, at, result, identity, mayBeAsked } = seen;
  const isFruitless = statement.namesKeys ? NOTHING.includes(result) : rowsIn(result) === 0;
  const isOfQueue = isBookkeeping(statement);
  const hasNoJob = polls.areQueuesEmpty || !(seen.isInJob || seen.hasWaitingWorkers);
  const isChore = isOfQueue && hasNoJob && !mayBeAsked && (isFruitless || result === "OK");
  const isUnasked = seen.isUnasked && (isFruitless || !seen.mayHaveWritten);
  polls.note(name, statement, { process, at, result, identity, isUnasked, isOfQueue, isChore });
  if (polls.has(name)) return polls.isIdle(name, result);
  return polls.heartbeats.note(name, { process, at, result, mayBeAsked, isFruitless });
}

/** A stable name for a polling statement. Redis EVAL and EVALSHA get the same name, and each polled queue gets its own. */
export function pollNameOf({ name, step: { statement } }: Passing): string {
  if (!statement.namesKeys) return name;
  const text = statement.text.replace(/^eval(sha)? /, "eval ");
  return isBookkeeping(statement) ? `${text.replace(/ .*/s, "")} ${touched(statement).join(" ")}` : text;
}

function isBookkeeping(statement: Statement): boolean {
  return statement.namesKeys === true && keepsBooksOfQueue(touched(statement));
}
