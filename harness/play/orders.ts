/**
 * Plays the orders of the statements of two requests and records them. Orders with few switches come first, whichever
 * case they belong to. After each order both clients ask once more.
 */

import type { OrderCase, Step } from "../model/run/scenario.ts";
import { OrderCasePlayer, type OrderTools } from "./order-case.ts";

/** An order that began in time may end so much later. */
const LAST_MS = 1_000;
/** After so many orders the next case has its turn. A fresh key shows most races. */
const TURN = { fresh: 12, used: 4, manySwitches: 50 };

export async function playOrders(
  { cases, limits }: Extract<Step, { do: "orders" }>,
  tools: Omit<OrderTools, "blockersOf" | "until">,
): Promise<void> {
  const { running, signal } = tools.stage;
  await using waits = await running.lockWaits(signal);
  const { blockersOf } = waits;
  const until = Math.min(performance.now() + limits.ms, limits.endsAt ?? Infinity);
  const caseTools: OrderTools = { ...tools, blockersOf, until: Math.max(until, performance.now()) + LAST_MS };
  const players = cases.map((one: OrderCase) => new OrderCasePlayer(one, limits, caseTools));
  for (let isFirst = true; isFirst || performance.now() < until; isFirst = false) {
    signal.throwIfAborted();
    const leftMs = until - performance.now();
    const left = players.filter(({ cost, leadMs }) => cost !== null && (leadMs === 0 || leadMs < leftMs));
    const waitMs = Math.min(...left.map(({ readyInMs }) => readyInMs));
    if (left.length === 0) break;
    // While the leases of lost requests run, other cases are played.
    const ready = left.filter(({ readyInMs }) => readyInMs <= waitMs);
    const [next] = ready.sort(
      (one, other) => rankOf(one.cost) - rankOf(other.cost) || (limits.isWhole ? turnOf(one) - turnOf(other) : 0),
    );
    await next?.playNext();
  }
  await Promise.all(players.map((player) => player.finish()));
}

/** One switch shows most races, so no case has to wait until another one was played with more of them. */
function rankOf(switches: number | null): number {
  return switches !== null && switches > 1 ? 1 : 0;
}

/** A case with very many orders must not take all the time. */
function turnOf({ cost, played, isFresh }: OrderCasePlayer): number {
  if (rankOf(cost) > 0) return Math.floor(played / TURN.manySwitches);
  return Math.floor(played / (isFresh ? TURN.fresh : TURN.used));
}
