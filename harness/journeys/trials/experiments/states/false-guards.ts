/**
 * Recognises refusals in the snapshot file that had no business reason, but came from the test's data, such as too
 * little stock. If such a request now succeeds, the service has not lost a check.
 */

import type { SavedState } from "../../../../model/target/saved-state.ts";
import { closingSaleOf, isRightAfter, wordsSetBy } from "./closing-sale.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { levelAt } from "./position.ts";
import { savedResourcesOf } from "./saved-lines.ts";
import { stepOf, variantOf } from "./steps.ts";
import { wasOfStaleVersion } from "./upgrade-refusals.ts";

/**
 * The snapshot lists the request `name` as refused, but it now works. Returns true if the old refusal came only from
 * the test data or a stale version, so that the service has not lost a check.
 */
export async function wasNoGuard(
  explorer: Explorer,
  line: SavedState,
  name: string,
  transition: Transition,
): Promise<boolean> {
  const { step, from, raised } = transition;
  const saved = savedResourcesOf(explorer, step.action);
  const { sure = [] } = explorer.resources.get(step.action) ?? {};
  if (raised.length > 0 && (step.way === "huge" || !raised.some((site) => saved.includes(site)))) return true;
  if (await wasOfStaleVersion(explorer, name, transition)) return true;
  // The snapshot says that a huge amount was refused, but now it is accepted. That amount is a multiple of the test's
  // amounts, so it shrinks if the test uses smaller ones, and accepting it may be right. So check whether the balance
  // covers the amount, or whether ten times as much is still refused.
  if (step.way === "huge") {
    const isCovered = sure.some(
      (one) => one.kind === "ledger" && (levelAt(transition.to, step.action, one)?.headroom ?? -1) >= 0,
    );
    if (isCovered && saved.length === 0) return true;
    const larger = await explorer.take(from, variantOf(step, " times ten"));
    return larger?.outcome === "refused" && larger.sent.response.status < 500;
  }
  if (!sure.some(({ place }) => place === step.action.object?.place)) return false;
  const closing = await closingSaleOf(explorer, line, transition);
  // The snapshot says that a second sale was refused. Either the item was sold out, or it may be sold only once.
  // Assume "sold out" only if selling the last item changes a status, or if the snapshot has several sales and names no stock.
  const hasFurtherSale =
    from.path.filter((one) => one.step.name === step.name).length > 1 ||
    line.steps[stepOf(step.action, "other").name] !== undefined ||
    step.way === "other";
  const isTelling = closing && (wordsSetBy(closing) > 0 || (saved.length === 0 && hasFurtherSale));
  return Boolean(isTelling && (await isRightAfter(explorer, line, closing, from)));
}
