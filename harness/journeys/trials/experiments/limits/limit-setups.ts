/** Proposes setups that leave room for one of two rivals. at-limit.ts confirms them by plays. */

import type { Use } from "../../../../actions/recorded-actions.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { rowsOf } from "../../../../model/run/table-state.ts";
import { isNamedAsQuantity } from "../../../../model/run/usual-names.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { type BuiltRival, buildRival } from "../rivals/build-rival.ts";
import { recordingOf, type UsedRow } from "../rivals/recording.ts";
import type { Setup } from "../rivals/setups.ts";

/** The search for the largest amount stays below this, and ends after so many plays. */
const SEARCH = { amount: 5_000_000, plays: 14 };

/** For a number in a row that both rivals move in the same direction. */
export function ofNumber(route: JourneyRoute, { setup, rival }: BuiltRival, ours: UsedRow): readonly Setup[] {
  const theirs = rival && writtenRows(rival).find(({ place, id }) => place === ours.place && id === ours.id);
  if (!theirs?.before || !theirs.after) return [];
  const { before, table } = theirs;
  const columns = Object.keys(before).filter((one) => !table.key.includes(one) && table.types?.[one] !== "id");
  const numbers = numbersIn(route, setup);
  return columns.flatMap((column) => {
    const [own, step, value] = [changeIn(ours, column), changeIn(theirs, column), Number(before[column])];
    if (!(own * step > 0)) return [];
    // A number falls to zero, or rises to another number of its row, as `sold` does to `capacity`.
    const fixed = columns.filter((one) => changeIn(theirs, one) === 0 && /^\d{1,9}(\.\d+)?$/.test(before[one] ?? ""));
    const rooms = step < 0 ? [value] : fixed.map((one) => Number(before[one]) - value);
    const from = Math.abs(step);
    const field = numbers.find(({ recorded }) => Number(recorded) === from)?.slot.name;
    return rooms
      .filter((room) => room >= from + Math.abs(own))
      .sort((one, other) => Number(Number.isInteger(other)) - Number(Number.isInteger(one)))
      .flatMap((room) => {
        const surplus = room - Math.max(from, Math.abs(own));
        const cell = { place: ours.place, nth: ours.nth, column, value: rounded(value + Math.sign(step) * surplus) };
        return [
          ...(field === undefined || room > SEARCH.amount || rooms.length > 1
            ? []
            : [{ ...setup, amount: { field, from, to: rounded(room) } }]),
          { ...setup, cell },
        ];
      });
  });
}

/** For a count of rows, such as the seats of a course. Any number of the row that both name may be its capacity. */
export function ofCount(
  { setup, rival }: BuiltRival,
  { place, nth, id, table, before = {} }: UsedRow,
  counted: string,
): readonly Setup[] {
  const rows = rival && tablesIn(rival.before).get(counted);
  const isOfRow = (row: Row): boolean =>
    Object.keys(row).some((column) => row[column] === id && rows?.key.join() !== column);
  const value = rowsOf(rows).filter(isOfRow).length + 1;
  return Object.keys(before)
    .filter((column) => !table.key.includes(column) && !table.types?.[column])
    .filter((column) => /^\d{1,9}$/.test(before[column] ?? "") && Number(before[column]) > value)
    .map((column) => ({ ...setup, cell: { place, nth, column, value } }));
}

/** For a sum of rows, such as a ledger. No cell holds it, so a bisection finds the largest amount that the rival may have. */
export async function ofSum(
  route: JourneyRoute,
  { setup, rival }: BuiltRival,
  summed: string,
): Promise<readonly Setup[]> {
  const amountIn = (request: JourneyRequest | undefined, uses: readonly Use[]): Use | undefined => {
    const stored = (request ? writtenRows(request) : []).flatMap(({ place, table, after = {} }) =>
      Object.keys(after).flatMap((one) =>
        place === summed && table.types?.[one] !== "id" && !table.key.includes(one) ? Math.abs(Number(after[one])) : [],
      ),
    );
    return uses.find(({ recorded }) => Number(recorded) > 0 && stored.includes(Number(recorded)));
  };
  const use = amountIn(rival, numbersIn(route, setup));
  if (use === undefined) return [];
  const from = Number(use.recorded);
  const ofAnchor = amountIn(
    recordingOf(route).named(setup.anchor),
    numbersIn(route, { action: setup.anchor, prerequisites: [] }),
  );
  const raised = (to: number): Setup => ({ ...setup, amount: { field: use.slot.name, from, to } });
  let [accepted, refused] = [from, Infinity];
  // Most pairs meet the bounds that the search has found for another pair.
  const { amountBounds } = route.run.plays.target.noise;
  const id = `${recordingOf(route).named(setup.action).route} ${use.slot.name}`;
  const likely = amountBounds.get(id) ?? [];
  // Any amount will do that leaves less than the anchor needs.
  for (
    let left = SEARCH.plays;
    left > 0 && refused - accepted > Math.max(1, Number(ofAnchor?.recorded ?? from));
    left -= 1
  ) {
    const to =
      likely.find((one) => one > accepted && one < refused) ??
      Math.ceil(Math.min(8 * accepted, (accepted + refused) / 2));
    const built = to > SEARCH.amount ? undefined : await buildRival(route, raised(to));
    if (built === undefined || isMuchLarger(built.rival, rival)) return [];
    [accepted, refused] = built.problem ? [accepted, to] : [to, refused];
    amountBounds.set(id, [accepted, refused]);
  }
  return accepted > from ? [raised(accepted)] : [];
}

/** A quantity that inserts one row for each unit must not be raised. */
export function isMuchLarger(raised: JourneyRequest | undefined, usual: JourneyRequest | undefined): boolean {
  return (raised?.changes.length ?? 0) > 2 * (usual?.changes.length ?? 0);
}

/** The numbers that the client chooses in a setup. A name only orders them. */
function numbersIn(route: JourneyRoute, setup: Pick<Setup, "action" | "prerequisites">): readonly Use[] {
  const recording = recordingOf(route);
  return [setup.action, ...setup.prerequisites.toReversed()]
    .flatMap((name) => recording.actionOf(recording.named(name)).uses)
    .filter(({ slot, variable, recorded }) => slot.kind === "field" && "kind" in variable && isNumeric(recorded))
    .sort((one, other) => Number(isNamedAsQuantity(other.slot.name)) - Number(isNamedAsQuantity(one.slot.name)));
}

function changeIn({ before, after }: ChangedRow, column: string): number {
  return rounded(Number(after?.[column]) - Number(before?.[column]));
}

/** A decimal amount has no exact binary form. */
function rounded(number: number): number {
  return Number(number.toFixed(6));
}
