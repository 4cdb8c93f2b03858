/**
 * Recognises refusals in the snapshot file that had no business reason, but came from too little stock or a stale
 * version. If such a request now succeeds, the service has not lost a check. Snapshots from earlier Idemproof releases
 * have many of these refusals.
 */

import { hasEffect } from "../../../../model/run/object-states.ts";
import type { SavedState } from "../../../../model/target/saved-state.ts";
import type { Explorer, State, Transition } from "./explorer.ts";
import { levelAt } from "./position.ts";
import { savedResourcesOf } from "./saved-lines.ts";
import { FRESH, stepNamed, stepOf, TO_LIMIT, variantOf } from "./steps.ts";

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
  const { step, from, raised, hasVersion } = transition;
  const saved = savedResourcesOf(explorer, step.action);
  const { sure = [] } = explorer.resources.get(step.action) ?? {};
  if (raised.length > 0 && (step.way === "huge" || !raised.some((site) => saved.includes(site)))) return true;
  if (hasVersion && !name.endsWith(FRESH)) {
    const stale = await explorer.take(from, variantOf(step, " with the recorded version"));
    if (stale && !hasEffect(stale.outcome)) return true;
  }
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
  // Assume "sold out" only if selling the last item changes a status, or if an old snapshot has several sales.
  const hasFurtherSale =
    from.path.filter((one) => one.step.name === step.name).length > 1 ||
    line.steps[stepOf(step.action, "other").name] !== undefined ||
    step.way === "other";
  const isTelling = closing && (wordsSetBy(closing) > 0 || (saved.length === 0 && hasFurtherSale));
  return Boolean(isTelling && (await isRightAfter(explorer, line, closing, from)));
}

/**
 * Whether a refusal in the snapshot may have come from an empty stock or balance, and not from a business rule.
 * This applies only to snapshots from earlier Idemproof releases, which do not name the stocks and balances.
 */
export async function mayHaveRunOut(explorer: Explorer, line: SavedState, transition: Transition): Promise<boolean> {
  const { action } = transition.step;
  const sites = explorer.resources.get(action)?.sure.map(({ site }) => site) ?? [];
  if (sites.length === 0 || savedResourcesOf(explorer, action).length > 0) return false;
  // If the request also sets a column such as `paid_at`, the service should refuse a repeat because of that column.
  // An empty stock then does not explain the saved refusal.
  const marksObject = ({ cellChanges }: Transition): boolean =>
    cellChanges.some(({ place, column }) => !sites.includes(`${place}.${column}`));
  const closing = await closingSaleOf(explorer, line, transition);
  return closing !== undefined && !marksObject(closing) && isRightAfter(explorer, line, closing, transition.from);
}

/** Repeats the latest earlier request of this kind, such as a sale, with the stock lowered so that it sells out. */
async function closingSaleOf(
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

async function isRightAfter(explorer: Explorer, line: SavedState, closing: Transition, from: State): Promise<boolean> {
  let state = closing.to;
  for (const later of from.path.slice(closing.to.path.length))
    state = (await explorer.take(state, later.step))?.to ?? state;
  for (const [name, was] of Object.entries(line.steps)) {
    const other = stepNamed(explorer.kind, name);
    if (other && hasEffect((await explorer.take(state, other))?.outcome) !== hasEffect(was)) return false;
  }
  return true;
}

function wordsSetBy({ cellChanges }: Transition): number {
  return cellChanges.filter(({ to }) => /^[a-z]/i.test(to ?? "")).length;
}
