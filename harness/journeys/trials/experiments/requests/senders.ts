/** Looks for a sign that two events come from two senders, each of which has its own ids. */

import { snakeCased } from "../../../../core/snake-cased.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { WHOLE_TIME } from "../../../../model/text/dates.ts";
import { RANDOM_ID } from "../../../../model/text/ids.ts";
import { changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { partsOf, type RequestPart } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

type Event = Pick<JourneyRequest, "request" | "route" | "key" | "shape" | "before" | "settled" | "reads">;

/** Such a name is a sign by itself. */
const SENDER = /^(x_\w*?)?(source|provider|sender|tenant|project|store|shop|platform|gateway)(_(id|domain))?s?$/;
/** Two senders that count their events will meet at one id. */
const COUNTED_ID = /^\D*\d{1,12}$/;

export function mayHaveTwoSenders(one: Event, other: Event): boolean {
  const [ours, theirs] = [partsOf(one.request, one.route), partsOf(other.request, other.route)];
  const named = (parts: typeof ours) =>
    String(parts.flatMap(({ name, value }) => (SENDER.test(snakeCased(name)) ? [value] : [])));
  if (named(ours) !== named(theirs)) return true;
  // Events of two kinds, or about one object, differ in their type or state.
  if (one.shape !== other.shape || setOneRow(one, other)) return false;
  const differing = ours.filter(
    (part) =>
      String(part.value) !== one.key && theirs.some(({ name, value }) => name === part.name && value !== part.value),
  );
  const isCounted = COUNTED_ID.test(one.key ?? "");
  return differing.some((part) => isBesideId(one, part) || (isCounted && (isOuterName(part) || isOfParty(one, part))));
}

/** Whether the value, at any depth, is the id of a row that the event reads and leaves as it is. An event changes its object. */
function isOfParty({ before, settled, reads }: Event, { value }: RequestPart): boolean {
  const changed = new Set(changedRows(before, settled).map(({ place }) => place));
  return [...tablesIn(before)].some(
    ([place, { rows }]) => rows.has(String(value)) && reads.includes(baseNameOf(place)) && !changed.has(place),
  );
}

function isOuterName({ name, value }: RequestPart): boolean {
  const text = String(value);
  return (
    !name.includes("/") && typeof value === "string" && /^[a-z][\w.-]{0,26}$/i.test(text) && !text.match(RANDOM_ID)
  );
}

/** Whether the service keeps the value and the event's id in a row of their own. A dotted word there is a type. */
function isBesideId({ key, before, settled }: Event, part: RequestPart): boolean {
  if (String(part.value).includes(".")) return false;
  return changedRows(before, settled).some(({ after = {}, table }) => {
    const cells = Object.values(after).filter((cell) => cell !== null && !WHOLE_TIME.test(cell));
    // Any other value beside the id may be the event's object or amount, unless the two form the row's key.
    if (!isOuterName(part) && table.key.length !== 2) return false;
    return cells.length === 2 && cells.includes(key ?? "") && cells.includes(String(part.value));
  });
}

/** Whether both events set a word in one row. Any two events may add to one sum. */
function setOneRow(one: Event, other: Event): boolean {
  const rowsOf = (event: Event): readonly string[] =>
    changedRows(event.before, event.settled).flatMap(({ place, id, before, after = {} }) =>
      Object.entries(after).some(
        ([column, cell]) => cell !== before?.[column] && !isNumeric(cell) && !WHOLE_TIME.test(cell ?? ""),
      )
        ? `${place} ${id}`
        : [],
    );
  const theirs = new Set(rowsOf(other));
  return rowsOf(one).some((row) => theirs.has(row));
}
