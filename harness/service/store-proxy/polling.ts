/**
 * Detects a request that polls for the other request's result. The scheduler must then switch requests, or the polling
 * would never end.
 */
import type { Side } from "../../model/run/interleaving.ts";
import { changesRows } from "../../model/text/sql.ts";
import { rowsIn } from "./held-session.ts";
import { lockedBy, publishes, type Statement } from "./statement.ts";

export interface FinishedStep {
  readonly side: Side;
  readonly statement: Statement;
  readonly identity: string;
  readonly result: string;
}

/** The most statements that one round of a polling loop can have. */
const POLL_STEPS_MAX = 4;
/**
 * How many repeats count as polling: with equal values, with changing values (such as the time), and for statements
 * that a request is known to repeat without polling.
 */
const ROUNDS = { equal: 2, changing: 3, habit: 20 };

/**
 * Returns the side that repeats the same statements with the same results while the other side is paused, or null.
 *
 * An ORM may load a row several times without waiting for anything. So this function collects in `habits` the
 * statements that a request repeated before the other request changed anything. If `habits` is null, every repetition
 * is a poll.
 */
export function pollingSide(steps: readonly FinishedStep[], habits: Set<string> | null): Side | null {
  const side = steps.at(-1)?.side;
  if (side === undefined) return null;
  const latest = steps.slice(-ROUNDS.habit * POLL_STEPS_MAX);
  const alone = latest.slice(latest.findLastIndex((one) => one.side !== side) + 1);
  const equal = roundOf(alone, ROUNDS.equal, ({ identity }) => identity);
  const round = equal.length > 0 ? equal : roundOf(alone, ROUNDS.changing, ({ statement }) => statement.text);
  if (round.length === 0) return null;
  const locked = steps.flatMap((one) => (one.side === side ? [] : lockedBy(one.statement)));
  if (locked.length === 0) for (const { statement } of round) habits?.add(statement.text);
  // A loop over the lines of a purchase also repeats a statement. Unlike a poll, it changes rows or reads tables that
  // the other request does not touch.
  const waitsForOther = round.some(({ statement }) => locked.includes("*") || publishes(locked, statement));
  if (equal.length === 0 && (round.some(hasChangedRows) || !waitsForOther)) return null;
  const isHabit = round.every(({ statement }) => habits?.has(statement.text));
  return !isHabit || roundOf(alone, ROUNDS.habit, ({ statement }) => statement.text).length > 0 ? side : null;
}

/**
 * Returns the final sequence of statements if it occurred `rounds` times in a row with the same results. Otherwise
 * returns an empty list.
 */
function roundOf(
  steps: readonly FinishedStep[],
  rounds: number,
  nameOf: (one: FinishedStep) => string,
): readonly FinishedStep[] {
  for (let length = 1; length <= POLL_STEPS_MAX && rounds * length <= steps.length; length += 1) {
    const last = steps.slice(-rounds * length);
    const repeats = last.every((one, index) => {
      const first = last[index % length];
      return first?.result === one.result && nameOf(first) === nameOf(one);
    });
    if (repeats) return steps.slice(-length);
  }
  return [];
}

function hasChangedRows({ statement, result }: FinishedStep): boolean {
  return changesRows(statement.text) && (rowsIn(result) ?? 0) > 0;
}
