/** Sells the last item of a stock, to see whether a state of the snapshot is the one that follows a sell-out. */

import { hasEffect } from "../../../../model/run/object-states.ts";
import type { SavedState } from "../../../../model/target/saved-state.ts";
import type { Explorer, State, Transition } from "./explorer.ts";
import { stepNamed, TO_LIMIT, variantOf } from "./steps.ts";

/** Repeats the latest earlier request of this kind, such as a sale, with the stock lowered so that it sells out. */
export async function closingSaleOf(
  explorer: Explorer,
  line: SavedState,
  { step, from }: Transition,
): Promise<Transition | undefined> {
  const sales = from.path.filter((one) => one.step.action === step.action);
  const last = sales.at(-1);
  const isAtLimit = line.after.some((name) => name.endsWith(TO_LIMIT)) || sales.some((one) => one.step.site);
  if (!last || step.site || isAtLimit || from.path.some((one) => wordsSetBy(one) > 0)) return undefined;
  return explorer.take(last.from, variantOf(last.step, " with the last room"));
}

export async function isRightAfter(
  explorer: Explorer,
  line: SavedState,
  closing: Transition,
  from: State,
): Promise<boolean> {
  let state = closing.to;
  for (const later of from.path.slice(closing.to.path.length))
    state = (await explorer.take(state, later.step))?.to ?? state;
  for (const [name, was] of Object.entries(line.steps)) {
    const other = stepNamed(explorer.kind, name);
    if (other && hasEffect((await explorer.take(state, other))?.outcome) !== hasEffect(was)) return false;
  }
  return true;
}

export function wordsSetBy({ cellChanges }: Transition): number {
  return cellChanges.filter(({ to }) => /^[a-z]/i.test(to ?? "")).length;
}
