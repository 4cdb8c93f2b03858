/**
 * Brings two rivals to the limit of the number that both change. With a hundred items in stock, a check without a lock
 * does no harm. So the rival orders all that is left, or else the stored number is moved to its limit.
 */

import { isNumeric } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../model/run/usual-names.ts";
import type { ChangedRow } from "../../play/state/checkpoint.ts";
import { writtenRows } from "../../record/journey-actions.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { type BuiltRival, buildRival } from "./build-rival.ts";
import { joinRival, type Rivals } from "./join-rival.ts";
import { hasWorked, type Meeting } from "./meeting.ts";
import { recordingOf, type UsedRow } from "./recording.ts";
import type { Setup } from "./setups.ts";

/** A row may have many numbers, and each guess of its limit costs a setup. */
const SETUPS_MAX = 4;

/** Returns rivals of which each works alone, but not after the other. Undefined if the given ones are such, or none is found. */
export async function atLimit(
  route: JourneyRoute,
  { rivals, built, candidate: { anchor } }: NonNullable<Meeting["ready"]>,
): Promise<Rivals | undefined> {
  const { plays } = route.run;
  const excludes = async ({ anchor: first, rival, start }: Rivals): Promise<boolean> =>
    (await plays.of([first, rival], start)).trial.end.responses[1]?.reading === "refusal";
  const setups = anchor.row ? setupsFor(route, built, anchor.row) : [];
  if (setups.length === 0 || (await excludes(rivals))) return undefined;
  for (const setup of setups.slice(0, SETUPS_MAX)) {
    const raised = await buildRival(route, setup);
    // A quantity that inserts one row for each unit must not be raised.
    if (!raised.rival || raised.problem || raised.rival.changes.length > 2 * (built.rival?.changes.length ?? 0))
      continue;
    const last = joinRival(route, raised, raised.rival);
    if ((await excludes(last)) && hasWorked(await plays.of([last.anchor], last.start))) return last;
  }
  return undefined;
}

function setupsFor(route: JourneyRoute, { setup, rival }: BuiltRival, ours: UsedRow): readonly Setup[] {
  const recording = recordingOf(route);
  const theirs = rival && writtenRows(rival).find(({ place, id }) => place === ours.place && id === ours.id);
  if (!theirs?.before || !theirs.after) return [];
  const { before, table } = theirs;
  const columns = Object.keys(before).filter((one) => !table.key.includes(one) && table.types?.[one] !== "id");
  const numbers = [setup.action, ...setup.prerequisites.toReversed()]
    .flatMap((name) => recording.actionOf(recording.named(name)).uses)
    .filter(({ slot, variable, recorded }) => slot.kind === "field" && "kind" in variable && isNumeric(recorded))
    .sort((one, other) => Number(isNamedAsQuantity(other.slot.name)) - Number(isNamedAsQuantity(one.slot.name)));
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
          ...(field === undefined ? [] : [{ ...setup, amount: { field, from, to: rounded(room) } }]),
          { ...setup, cell },
        ];
      });
  });
}

function changeIn({ before, after }: ChangedRow, column: string): number {
  return rounded(Number(after?.[column]) - Number(before?.[column]));
}

/** A decimal amount has no exact binary form. */
function rounded(number: number): number {
  return Number(number.toFixed(6));
}
