/** Finds which of several changed numbers causes a refusal, such as the balance or the daily total. */

import { type Gauge, type Positions, turnedTo } from "./limit-probe.ts";

/**
 * A safety margin, in requests. To find which number causes a refusal, the search resets one number, such as a balance,
 * and sets the other numbers this far past the point of refusal. It needs the margin because it simulates a large sum
 * with one row in place of many, and that sum may be off by the amounts of a few requests.
 */
const SLACK = 3;

/** Finds the numbers, such as a balance, that must be reset before both requests work again. Returns at least one. */
export async function stoppersOf(
  gauges: readonly Gauge[],
  position: number,
  hasRoom: (positions: Positions) => Promise<boolean>,
): Promise<readonly Gauge[]> {
  if (gauges.length === 1) return gauges;
  const helps = (back: readonly Gauge[], slack: number) =>
    hasRoom({ ...turnedTo(gauges, position + slack), ...turnedTo(back, 0) });
  const rankOf = ({ marks = [] }: Gauge): number => [...marks, [position]].findIndex((list) => list.includes(position));
  const isExact = gauges.every(({ reach }) => position <= reach);
  for (const gauge of gauges.toSorted((one, other) => rankOf(one) - rankOf(other)))
    if (await helps([gauge], isExact ? 0 : SLACK)) return [gauge];
  let stoppers = gauges;
  for (const gauge of gauges) {
    const others = stoppers.filter((one) => one !== gauge);
    if (others.length > 0 && (await helps(others, SLACK))) stoppers = others;
  }
  return stoppers;
}
