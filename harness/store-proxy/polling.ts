/** Recognises a request that polls for the result of the other one. It would otherwise keep its turn forever. */
import type { Side } from "../model/run/interleaving.ts";
import { rowsIn } from "./held-session.ts";
import { lockedBy, publishes, type Statement } from "./statement.ts";

export interface FinishedStep {
  readonly side: Side;
  readonly statement: Statement;
  readonly identity: string;
  readonly result: string;
}

/** Repeated groups of up to this many statements are a poll. */
const POLL_STEPS_MAX = 4;
/**
 * The rounds needed to recognise a poll: with equal values, with changing values (such as the time), and with a text in
 * `habits`.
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

/** The last steps, if they repeated this many times in a row with the same names and results. Otherwise none. */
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
  return /^(insert|update|delete|merge)\b/.test(statement.text) && (rowsIn(result) ?? 0) > 0;
}
