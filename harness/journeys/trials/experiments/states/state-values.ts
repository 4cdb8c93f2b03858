/**
 * Finds the stored values that form the state of an object, such as an order's `status: paid`. They may decide which
 * requests the service accepts next. The search does not rely on the names of columns.
 */

import { grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import type { CellChange } from "../bounds/step-effects.ts";
import type { State, Transition } from "./explorer.ts";

/**
 * Returns a key that is equal for equal states. For each changed cell, it holds the new word (such as `paid`), or the
 * sign of a stored total. For a small number, which may be a status or a version, it names the request that wrote it.
 * The key ignores the stocks and balances in `resources`, unless a request emptied one on purpose. Otherwise the states
 * would depend on how much stock the test data has.
 */
export function fingerprintOf({ path, object }: State, resources: readonly string[], countsText: boolean): string {
  const states = changedStates(path).flatMap(({ site, to, by, isText }) =>
    isText && !countsText ? [] : `${site} ${isNumeric(to) ? by : to}`,
  );
  const sums = path
    .flatMap(({ moves }) => moves)
    .filter(({ pattern, now }) => pattern.place === object?.place && now !== undefined);
  const signs = [...grouped(sums, ({ site }) => site)].flatMap(([site, all]) => {
    const [{ now: first = 0, amount = 0 }, { now = 0 } = {}] = [all[0], all.at(-1)];
    if (resources.includes(site) && first > amount && path.every(({ step }) => step.site !== site)) return [];
    return Math.sign(rounded(first - amount)) === Math.sign(now) ? [] : `${site} ${Math.sign(now)}`;
  });
  return [...states, ...signs].sort().join();
}

/** Describes the changed states for the report, such as `status: paid`. */
export function valuesOf({ path, object, checkpoint }: State): readonly string[] {
  return changedStates(path).map(
    ({ place, column, site, to }) =>
      `${place === object?.place ? column : site}: ${to === "<today>" || isSpreadId(checkpoint, to) ? "set" : (to ?? "empty")}`,
  );
}

/**
 * Whether a request has only stored free text from the client, such as a memo.
 * Call this after the search has tried the next requests, because it checks whether a repeat changed nothing.
 */
export function isMemo({ step, outcome, changes, cellChanges, sent, to }: Transition): boolean {
  if (outcome !== "runs" || changes.some(({ kind }) => kind !== "update")) return false;
  if (cellChanges.length === 0) return to.next.get(step.name)?.outcome === "ignored";
  return cellChanges.every((one) => isFreeText(one, sent));
}

/**
 * Whether a new value is free text from the client, such as a memo. Only text in an empty cell counts.
 * A word that replaces another word, as `paid` replaces `new`, is a state even if the client sent it.
 */
function isFreeText({ from, to }: CellChange, { request }: Transition["sent"]): boolean {
  if (from !== null || to === null || isNumeric(to) || to === "true" || to === "false") return false;
  return [...fieldsOf(request).values()].includes(to);
}

function changedStates(path: readonly Transition[]) {
  const all = path.flatMap(({ cellChanges, step, sent }) =>
    cellChanges.map((one) => ({
      ...one,
      site: `${one.place}.${one.column}`,
      by: step.action.name,
      isText: isFreeText(one, sent),
    })),
  );
  return [...grouped(all, ({ site }) => site).values()].flatMap((same) =>
    same.slice(-1).filter(({ to }) => to !== same[0].from),
  );
}
