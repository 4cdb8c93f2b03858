/**
 * Earlier releases saved refusals and limits that prove no guard of the service. Their lines look like any other, so the
 * reader of the snapshot cannot convert them. Only a request to the service tells them apart.
 */

import { slotsIn } from "../../../../http/actions/templates.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { SavedState } from "../../../../model/target/saved-state.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import { atEndOfHeadroom, atLimitOf, lastUsedUp, repeated, STEPS_MAX } from "../limits/step-limits.ts";
import { closingSaleOf, isRightAfter } from "./closing-sale.ts";
import type { Explorer, State, Transition } from "./explorer.ts";
import { savedResourcesOf } from "./saved-lines.ts";
import { FRESH, type Step, variantOf } from "./steps.ts";

export const MORE_STOCK =
  "either it has lost a guard, or the test has more stock or funds than for this older snapshot";

/** Whether the saved refusal of the step `name` came from a stale version, which earlier releases sent. */
export async function wasOfStaleVersion(explorer: Explorer, name: string, transition: Transition): Promise<boolean> {
  const { step, from, hasVersion } = transition;
  if (!hasVersion || name.endsWith(FRESH)) return false;
  const stale = await explorer.take(from, variantOf(step, " with the recorded version"));
  return stale !== undefined && !hasEffect(stale.outcome);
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

/**
 * Whether a request that the snapshot lists with too large an amount really had a changed id. An earlier Idemproof
 * release mistook some numeric ids for amounts, and increased them. The service then refused the request for its
 * unknown id, which does not show that it checks amounts.
 */
export function raisedAnId({ way, action: { request } }: Step): boolean {
  if (way !== "huge" && way !== "above") return false;
  const numbers = slotsIn(request.request).filter(
    ({ kind, value }) => (kind === "field" || kind === "query") && isNumeric(value),
  );
  return numbers.length > 0 && numbers.every(({ value }) => isSpreadId(request.before, value));
}

/**
 * Repeats a request up to a limit that an earlier Idemproof release saved in the snapshot file. That format does not
 * say whether the limit was an empty stock or a business rule, so this function stops at whichever comes first.
 */
export async function atUnnamedLimitOf(explorer: Explorer, from: State, step: Step): Promise<State | undefined> {
  const { state, end } = await repeated(explorer, from, step, STEPS_MAX);
  const lacking = state.path.slice(from.path.length + 1).find(({ raised }) => raised.length > 0);
  if (lacking) return lastUsedUp(lacking.from, from, step, []) ?? lacking.from;
  return end === "accepted" ? atEndOfHeadroom(explorer, from, step) : atLimitOf(explorer, from, step, true);
}
