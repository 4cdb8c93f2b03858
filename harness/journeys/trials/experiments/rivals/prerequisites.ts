/** Lists the earlier requests that a request may need, such as filling a cart. Only an experiment confirms the list. */

import type { Variable } from "../../../../http/actions/action.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { hasText } from "../../../../model/run/row-search.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { creatorOf } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { usesNaming } from "./aim.ts";
import { isSameRow, mayRead, type Side } from "./conflicts.ts";
import type { Recording } from "./recording.ts";

/**
 * - `values`: the requests whose values the action sends.
 * - `rows`: also those that wrote a row which it reads, such as the items of its cart.
 * - `all`: each write of its customer, and each write to its objects.
 */
export type Depth = "values" | "rows" | "all";

export interface Given {
  /** The requests that are not sent again. */
  readonly kept: readonly JourneyRequest[];
  /** The variables that get their values in another way. */
  readonly variables: ReadonlySet<Variable>;
}

/** Lists the earlier requests to send again before a request, in the order of the recording. */
export function prerequisitesOf(recording: Recording, { request: action, row }: Side, depth: Depth, given: Given) {
  const earlier = recording.before(action).filter((one) => !given.kept.includes(one) && one.answer !== "untested");
  const writers =
    depth === "values" ? [] : earlier.filter((one) => one.changes.length > 0 && one.response.status < 400);
  const chain = new Set([action]);
  const isAnonymous = (one: JourneyRequest): boolean => recording.credentialsOf(one).length === 0;
  const isRelated = (one: JourneyRequest, member: JourneyRequest): boolean =>
    (recording.haveOneCustomer(one, member) && (!isAnonymous(one) || isAnonymous(action))) ||
    recording.sourcesOf(one).some((source) => chain.has(source) || source === row?.creator);
  // Whether a request writes the row that the race is about. Sending it again could, for example, buy the last item.
  const writesRow = (one: JourneyRequest): boolean =>
    recording.rowsOf(one).some((own) => row && own.before !== own.after && isSameRow(own, row));
  for (let size = 0; size < chain.size; ) {
    ({ size } = chain);
    for (const member of chain) {
      const open = recording.actionOf(member).uses.filter(({ variable }) => !given.variables.has(variable));
      for (const source of recording.sourcesOf(member, open)) if (earlier.includes(source)) chain.add(source);
      for (const one of writers) {
        if (chain.has(one) || !recording.before(member).includes(one) || !isRelated(one, member)) continue;
        if (depth === "all" || (!writesRow(one) && prepares(recording, one, member))) chain.add(one);
      }
    }
  }
  return earlier.filter((one) => chain.has(one));
}

/**
 * Lists the earlier requests that make a racing request lock an extra row, such as a request that applies a voucher.
 * If two customers shared that voucher, its lock would serialise their checkouts, and hide their race for the stock.
 */
export function extrasOf(
  recording: Recording,
  { request, row }: Side,
  action: JourneyRequest,
): readonly JourneyRequest[] {
  const locked = request.steps.flatMap(({ at, isLocking, tables }) =>
    isLocking && !at.statement?.name.startsWith("insert") ? tables : [],
  );
  const textsOf = (uses: readonly Use[]) =>
    uses.filter(({ slot, variable, recorded }) => slot.kind !== "header" && !isNumeric(recorded) && "kind" in variable);
  return recording.before(action).filter((one) => {
    if (
      !row ||
      recording.signInOf(action).includes(one) ||
      textsOf(usesNaming(recording, one, row).map(({ use }) => use)).length > 0
    )
      return false;
    const tables = [...tablesIn(one.before)].filter(
      ([place]) => locked.includes(baseNameOf(place)) && mayRead(one, place),
    );
    return textsOf(recording.actionOf(one).uses).some(({ recorded }) =>
      tables.some(([, { rows }]) => hasText(rows, JSON.stringify(recorded))),
    );
  });
}

/** Whether `one` wrote a row that was still there for `next`, and that `next` may have used. */
function prepares(recording: Recording, one: JourneyRequest, next: JourneyRequest): boolean {
  if (one.route === next.route) return false;
  const tables = tablesIn(next.before);
  return recording.rowsOf(one).some((row) => {
    const { place, id } = row;
    const isLeft = tables.get(place)?.rows.has(id) && creatorOf(row, recording.before(next)) === row.creator;
    if (!isLeft || row.before === row.after || one.changes.every((change) => change.place !== place)) return false;
    const used = recording.rowsOf(next).filter((own) => own.place === place);
    if (used.length > 0) return used.some((own) => isSameRow(own, row));
    return mayRead(next, place) || next.steps.some((step) => step.tables.includes(baseNameOf(place)));
  });
}
