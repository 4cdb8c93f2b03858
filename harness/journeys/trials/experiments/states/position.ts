/** An object, such as an order, at one checkpoint, with the requests that led to that checkpoint. */

import { firstOfEach, grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
import type { Variable } from "../../../../http/actions/action.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { WHOLE_TIME } from "../../../../model/text/dates.ts";
import { isSecretOrCardField } from "../../../../model/text/secret-names.ts";
import type { ChangedRow, Checkpoint } from "../../../play/state/checkpoint.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import type { Level, Resource } from "../limits/resources.ts";
import { haveOneUser } from "../requests/variants.ts";
import type { ObjectKind, Sample } from "./object-kinds.ts";
import type { Subject } from "./subjects.ts";
import { isLowered, isSameSubject } from "./subjects.ts";

/** One of the requests that led to an object's current state. */
export interface Trace {
  readonly recorded: JourneyRequest;
  readonly sent: JourneyRequest;
  /** The values that the client generated for this request, such as ids and names. */
  readonly chosen: ReadonlyMap<Variable, string>;
  /**
   * Why the request was sent: to create the object, to act on it, or to prepare data. `aside` means that it served only
   * one other request, as a second customer's sign-up does, so later requests do not use its values.
   */
  readonly role: "creator" | "action" | "setup" | "aside";
}

export interface Position {
  readonly checkpoint: Checkpoint;
  readonly object: Pick<Subject, "place" | "id" | "cells"> | undefined;
  readonly trail: readonly Trace[];
}

/** Returns the state of the recorded object right before this request. */
export function recordedPosition({ samples }: ObjectKind, { request, object }: Sample): Position {
  const own = samples.filter((one) => isSameSubject(one.object, object)).map((one) => one.request);
  const trace = (one: JourneyRequest, role: Trace["role"]): Trace => ({
    recorded: one,
    sent: one,
    chosen: new Map(),
    role,
  });
  const earlier = own.slice(0, own.indexOf(request)).map((one) => trace(one, "action"));
  return {
    checkpoint: request.before,
    object,
    trail: [...(object?.creator ? [trace(object.creator, "creator")] : []), ...earlier],
  };
}

export function rowAt({ checkpoint }: Position, row: Pick<Subject, "place" | "id"> | undefined): Row | undefined {
  return row && tablesIn(checkpoint).get(row.place)?.rows.get(row.id);
}

/**
 * Finds the request in this sequence that created a child row, such as an order's payment.
 * It takes the latest one, and prefers one from the same user as in the recording.
 */
export function creatorAt({ trail }: Position, { creator, place }: Subject): Trace | undefined {
  const all = trail.filter(
    ({ role, recorded, sent }) => role === "action" && recorded.route === creator?.route && newRowOf(sent, place),
  );
  return all.findLast(({ recorded }) => creator && haveOneUser(recorded, creator)) ?? all.at(-1);
}

/** Returns the current version of a child row, such as an order's payment. Undefined if no request has created one. */
export function partAt(position: Position, part: Subject | undefined): Row | undefined {
  const creator = part && creatorAt(position, part);
  const row = creator && newRowOf(creator.sent, part.place);
  return row && (rowAt(position, row) ?? row.after);
}

/**
 * Returns the id of the row that stands in for a recorded row, such as a new order in place of the recorded one.
 * `place` is the row's table. It defaults to the table of the object whose states are being explored.
 */
export function idAt(position: Position, { object, part }: Sample, id: string, place = object?.place ?? ""): string {
  if (object?.place === place && object.id === id) return position.object?.id ?? id;
  const creator =
    part?.place === place && part.id === id
      ? creatorAt(position, part)
      : position.trail.findLast(({ role, recorded }) => role !== "aside" && newRowOf(recorded, place)?.id === id);
  return (creator && newRowOf(creator.sent, place)?.id) ?? id;
}

export function levelAt(position: Position, sample: Sample, resource: Resource): Level | undefined {
  return resource.levelIn({
    tables: tablesIn(position.checkpoint),
    idOf: (id, place) => idAt(position, sample, id, place),
  });
}

export function newRowOf(request: JourneyRequest, place: string): ChangedRow | undefined {
  return writtenRows(request).find((row) => row.place === place && !row.before);
}

/**
 * Lists the numbers that may limit a request, by column. They come from the object, its child row, and the other rows
 * that the request changes. The list also has the sums of inserted amounts, such as all payments of an order.
 */
export function numbersAt(route: JourneyRoute, position: Position, sample: Sample): ReadonlyMap<string, number> {
  const { moves } = effectsOf(route, sample.request);
  const others = writtenRows(sample.request)
    .filter(({ place, before }) => before && moves.some(({ pattern }) => pattern.place === place))
    .sort((one, other) => Number(isLowered(other)) - Number(isLowered(one)))
    .flatMap((row) => numbersOf(position, row, rowAt(position, row)));
  const inserted = position.trail
    .flatMap(({ role, recorded, sent }) =>
      role === "creator" || role === "action" ? effectsOf(route, recorded, sent).moves : [],
    )
    .filter(({ pattern, isCall, amount }) => pattern.column === undefined && !isCall && amount !== undefined);
  const sums = [...grouped(inserted, ({ site }) => site)].map(
    ([site, all]) => [site, Math.abs(rounded(all.reduce((sum, { amount = 0 }) => sum + amount, 0)))] as const,
  );
  const all = [...ownNumbersAt(position, sample), ...others, ...sums];
  return new Map(firstOfEach(all, ([site]) => site));
}

/** Lists the numbers in the object's row, and in the child row that the request names, such as an order's payment. */
export function ownNumbersAt(position: Position, { object, part }: Sample): ReadonlyMap<string, number> {
  return new Map([
    ...(object ? numbersOf(position, object, rowAt(position, position.object)) : []),
    ...(part ? numbersOf(position, part, partAt(position, part)) : []),
  ]);
}

function numbersOf(
  { checkpoint }: Position,
  { place, table: { key, types = {} } }: Pick<Subject, "place" | "table">,
  row: Row = {},
) {
  return Object.entries(cellsOf(row)).flatMap(([column, value]) => {
    const isLabel =
      key.includes(column) || types[column] === "id" || types[column] === "label" || isSecretOrCardField(column);
    return isNumeric(value) && !isLabel && !isSpreadId(checkpoint, value) && !WHOLE_TIME.test(value ?? "")
      ? [[`${place}.${column}`, Number(value)] as const]
      : [];
  });
}
