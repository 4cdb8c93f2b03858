/**
 * The steps that two requests made, and which of them felt a step of the other. Two interleavings in which every step
 * felt the same others lead to the same results, so only one of them has to be continued.
 */
import { createHash } from "node:crypto";
import type { Side } from "../model/run/order.ts";
import { rowsIn } from "./held-session.ts";
import { depends, lockedBy, publishes, type Statement } from "./statement.ts";

export interface Made {
  readonly side: Side;
  readonly statement: Statement;
  readonly publishes: readonly string[];
  readonly identity: string;
  readonly result: string;
  /** It had to wait for a lock of the other request. It may then have read older rows than one that came later. */
  readonly hasWaited: boolean;
}

/** Repeated groups of so many statements are a poll. */
const POLL_STEPS_MAX = 4;
/** So many rounds show a poll with equal values, and one whose values change, such as the time. */
const ROUNDS = { equal: 2, changing: 3 };

export class Interleaving {
  readonly #made: readonly [Made[], Made[]] = [[], []];
  /** For each side, what it did and which steps of the other side it felt. A hash, because requests can have many steps. */
  readonly #past: [string, string] = ["", ""];
  readonly #inOrder: Made[] = [];

  add(made: Made): void {
    const { side, statement, hasWaited } = made;
    const felt = this.#made[side === 0 ? 1 : 0].flatMap((other, index) => (feels(made, other) ? [index] : []));
    this.#past[side] = createHash("sha1")
      .update(JSON.stringify([this.#past[side], statement.text, felt, hasWaited]))
      .digest("base64");
    this.#made[side].push(made);
    this.#inOrder.push(made);
  }

  get steps(): readonly Made[] {
    return this.#inOrder;
  }

  /** Equal for two moments after which the same can follow. `standing`: what each side waits with, or that it is done. */
  signature(standing: readonly string[]): string {
    return JSON.stringify([this.#past, standing]);
  }

  /** Does this side repeat the same statements with the same results, while the other one stands still? */
  isPolling(side: Side): boolean {
    const latest = this.#inOrder.slice(-ROUNDS.changing * POLL_STEPS_MAX);
    const alone = latest.slice(latest.findLastIndex((one) => one.side !== side) + 1);
    if (roundOf(alone, ROUNDS.equal, ({ identity }) => identity).length > 0) return true;
    const round = roundOf(alone, ROUNDS.changing, ({ statement }) => statement.text);
    // A loop over the lines of an order repeats a text too. It changes rows, or reads what the other request leaves alone.
    if (round.length === 0 || round.some(hasChangedRows)) return false;
    const locked = this.#made[side === 0 ? 1 : 0].flatMap(({ statement }) => lockedBy(statement));
    return locked.length > 0 && round.some(({ statement }) => locked.includes("*") || publishes(locked, statement));
  }
}

/** The last steps, if they came so many times in a row with the same names and results. Otherwise none. */
function roundOf(made: readonly Made[], rounds: number, nameOf: (one: Made) => string): readonly Made[] {
  const lines = made.map((one) => `${nameOf(one)} → ${one.result}`);
  for (let steps = 1; steps <= POLL_STEPS_MAX && rounds * steps <= made.length; steps += 1) {
    const last = lines.slice(-rounds * steps);
    if (last.every((line, index) => line === last[index % steps])) return made.slice(-steps);
  }
  return [];
}

function hasChangedRows({ statement, result }: Made): boolean {
  return /^(insert|update|delete|merge)\b/.test(statement.text) && (rowsIn(result) ?? 0) > 0;
}

function feels(one: Made, other: Made): boolean {
  return (
    depends(one.statement, other.statement) ||
    (other.publishes.length > 0 && publishesTo(other, one)) ||
    (one.publishes.length > 0 && publishesTo(one, other))
  );
}

function publishesTo({ publishes: tables }: Made, other: Made): boolean {
  if (tables.includes("*") || other.publishes.includes("*")) return true;
  return publishes(tables, other.statement) || tables.some((name) => other.publishes.includes(name));
}
