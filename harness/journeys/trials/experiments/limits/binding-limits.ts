/** Finds the binding limit: which of several changed numbers causes a refusal, such as the balance or a daily total. */

import { type Counter, type Offsets, turnedTo } from "./limit-probe.ts";

/**
 * A safety margin, in requests. To find which number causes a refusal, the search resets one number, such as a balance,
 * and sets the other numbers this far past the point of refusal. It needs the margin because it simulates a large sum
 * with one row in place of many, and that sum may be off by the amounts of a few requests.
 */
const SLACK = 3;

/** Finds the numbers, such as a balance, that must be reset before both requests work again. Returns at least one. */
export async function bindingLimitsOf(
  counters: readonly Counter[],
  offset: number,
  hasHeadroom: (offsets: Offsets) => Promise<boolean>,
): Promise<readonly Counter[]> {
  if (counters.length === 1) return counters;
  const helps = (back: readonly Counter[], slack: number) =>
    hasHeadroom({ ...turnedTo(counters, offset + slack), ...turnedTo(back, 0) });
  const rankOf = ({ marks = [] }: Counter): number => [...marks, [offset]].findIndex((list) => list.includes(offset));
  const isExact = counters.every(({ reach }) => offset <= reach);
  for (const counter of counters.toSorted((one, other) => rankOf(one) - rankOf(other)))
    if (await helps([counter], isExact ? 0 : SLACK)) return [counter];
  let binding = counters;
  for (const counter of counters) {
    const others = binding.filter((one) => one !== counter);
    if (others.length > 0 && (await helps(others, SLACK))) binding = others;
  }
  return binding;
}
