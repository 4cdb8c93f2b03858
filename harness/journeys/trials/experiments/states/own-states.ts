/**
 * Decides to which object a request belongs. An order refers to its user, just as a payment refers to its order.
 * But only the order's state decides whether it can be shipped, so shipping belongs to the order and not to the user.
 */
import { likenessOf } from "../../../../http/actions/value-sources.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../../model/run/usual-names.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { settingsOf } from "../life/key-life.ts";
import { recordingOf } from "../rivals/recording.ts";
import { actionNamesIn } from "./action-names.ts";
import type { Subject } from "./subjects.ts";

interface Use {
  readonly request: JourneyRequest;
  readonly object: Subject;
}

/**
 * Whether a request on a child row, such as a payment, should be explored with its parent `whole`, such as an order.
 */
export function isStepOf(route: JourneyRoute, whole: Subject, use: Use, all: readonly Use[]): boolean {
  const { request, object: row } = use;
  const columns = Object.keys(row.cells).filter((one) => one !== row.table.key.join() && row.cells[one] === whole.id);
  if (columns.length === 0) return false;
  if (isSavedUnder(route, whole, use)) return true;
  if (!columns.some((column) => mayReferTo(whole, column, request))) return false;
  const usesOf = ({ place }: Subject) => all.filter(({ object }) => object.place === place);
  const signIn = recordingOf(route).signInOf(request);
  const ofWhole = usesOf(whole).filter((one) => !signIn.includes(one.request));
  const changesWhole = usesOf(row).some((one) => one.request.changes.some(({ place }) => place === whole.place));
  return (
    changesWhole || stateChangesIn(route, whole.place, ofWhole) > 0 || stateChangesIn(route, row.place, usesOf(row)) < 2
  );
}

/** Counts the routes among these requests that change a state, such as a status column, in the table `place`. */
export function stateChangesIn(route: JourneyRoute, place: string, all: readonly Pick<Use, "request">[]): number {
  const changing = all.filter(({ request }) =>
    effectsOf(route, request).cellChanges.some((one) => one.place === place),
  );
  return new Set(changing.map(({ request }) => request.route)).size;
}

/**
 * Whether the snapshot file lists the request under this object. If so, the request must stay with this object, or its
 * saved outcomes could not be checked again.
 */
function isSavedUnder(route: JourneyRoute, { place }: Subject, use: Use): boolean {
  const names = [actionNamesIn(route, [use])(use), use.request.route];
  return (settingsOf(route).states?.[place] ?? [])
    .flatMap(({ steps }) => Object.keys(steps))
    .some((step) => names.some((name) => `${step} `.startsWith(`${name} `)));
}

/**
 * Whether a column whose value equals this object's id may really be a foreign key to the object.
 * A small id such as 1 may by chance equal a quantity, or an id in another table.
 */
function mayReferTo({ id, place }: Subject, column: string, { before }: JourneyRequest): boolean {
  if (!isNumeric(id) || isSpreadId(before, id) || likenessOf(column, place) > 0) return true;
  const namesOther = [...tablesIn(before)].some(([other, { rows }]) => rows.has(id) && likenessOf(column, other) > 0);
  return !namesOther && !isNamedAsQuantity(column);
}
