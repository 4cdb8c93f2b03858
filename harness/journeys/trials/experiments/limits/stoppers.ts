/** Finds the gauges that cause a refusal: those that must be reset before both requests work again. */

import { type Gauge, type Positions, turnedTo } from "./limit-probe.ts";

/** The tolerance in steps when gauges are compared. A sum can be this far off if one copied row represents many. */
const SLACK = 3;

/** Finds the gauges that cause the refusal at a position. It always returns at least one. */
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
