/** Recognises a saved refusal that only the test data, or a stale version, has caused. Older snapshots have many. */

import { hasEffect } from "../../../../model/run/object-states.ts";
import type { SavedState } from "../../../../model/target/saved-state.ts";
import { levelAt } from "./room.ts";
import { savedSuppliesOf } from "./saved-lines.ts";
import { FRESH, stepNamed, TO_LIMIT, variantOf } from "./steps.ts";
import type { Passage, Walker } from "./walker.ts";

/** `passage` has an effect, although the line lists its step, as `name`, without one. */
export async function wasNoGuard(walker: Walker, line: SavedState, name: string, passage: Passage): Promise<boolean> {
  const { step, from, raised, hasVersion } = passage;
  const saved = savedSuppliesOf(walker, step.action);
  const { sure = [] } = walker.supplies.get(step.action) ?? {};
  if (raised.length > 0 && (step.way === "huge" || !raised.some((site) => saved.includes(site)))) return true;
  if (hasVersion && !name.endsWith(FRESH)) {
    const stale = await walker.take(from, variantOf(step, " with the recorded version"));
    if (stale && !hasEffect(stale.outcome)) return true;
  }
  // A huge amount shrinks with the amounts of the test, and may then fit a fixed limit, or the sum of a ledger.
  if (step.way === "huge") {
    const isCovered = sure.some(
      (one) => one.kind === "ledger" && (levelAt(passage.to, step.action, one)?.room ?? -1) >= 0,
    );
    if (isCovered && saved.length === 0) return true;
    const larger = await walker.take(from, variantOf(step, " times ten"));
    return larger?.outcome === "refused" && larger.sent.response.status < 500;
  }
  const hasOwnSupply = sure.some(({ place }) => place === step.action.object?.place);
  return hasOwnSupply && step.site === "" && wasSoldOut(walker, line, passage, saved.length === 0);
}

/**
 * Whether the whole line is right again if its last such request takes the last room. A lost guard against a second use
 * looks the same. So the last request must also change a state, or an older snapshot must show a further sale.
 */
async function wasSoldOut(walker: Walker, line: SavedState, { step, from }: Passage, isOlder: boolean) {
  const sales = from.path.filter((one) => one.step.action === step.action);
  const last = sales.at(-1);
  const isAtLimit = line.after.some((name) => name.endsWith(TO_LIMIT)) || sales.some((one) => one.step.site);
  if (!last || isAtLimit || from.path.some((one) => wordsSetBy(one) > 0)) return false;
  const closing = await walker.take(last.from, variantOf(last.step, " with the last room"));
  const isFurtherSale =
    isOlder && (step.way === "other" || sales.filter((one) => one.step.name === step.name).length > 1);
  if (!closing || !(isFurtherSale || wordsSetBy(closing) > 0)) return false;
  let visit = closing.to;
  for (const later of from.path.slice(last.to.path.length)) visit = (await walker.take(visit, later.step))?.to ?? visit;
  for (const [name, was] of Object.entries(line.steps)) {
    const other = stepNamed(walker.kind, name);
    if (other && hasEffect((await walker.take(visit, other))?.outcome) !== hasEffect(was)) return false;
  }
  return true;
}

function wordsSetBy({ transitions }: Passage): number {
  return transitions.filter(({ to }) => /^[a-z]/i.test(to ?? "")).length;
}
