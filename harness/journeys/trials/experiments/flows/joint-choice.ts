/**
 * A client may copy several fields of one list entry, such as a room and a time. If no field names the entry alone, it
 * must choose them together: a time that is free in one room may be taken in another.
 */

import type { Offer } from "../../../../http/actions/offers.ts";

/** The copied fields of one list entry, in the order of the offers. */
type Values = readonly (string | undefined)[];

export interface JointChoice {
  readonly chosen: string | null;
  /** The values that the field can have while the other fields stay as they are chosen. */
  readonly offered: readonly string[];
}

interface Responses {
  readonly recorded: readonly Offer[];
  readonly now: readonly Offer[];
}

const INDEX = /^\d+$/;

/**
 * Chooses the value of the field `own` from the current response. `others` are the other fields that the same request
 * has copied. Returns undefined if the field can be chosen alone.
 */
export function jointChoice(own: Offer, others: readonly Offer[], responses: Responses): JointChoice | undefined {
  const list = outerListOf(own);
  const fields = [own, ...others.filter((one) => outerListOf(one) === list)];
  if (list === undefined || fields.length === 1) return undefined;
  const [recorded, now] = [entriesOf(fields, responses.recorded), entriesOf(fields, responses.now)];
  const matchesOf = (entry: Values): number => fields.filter(({ value }, at) => entry[at] === value).length;
  const position = recorded.findIndex((entry) => matchesOf(entry) === fields.length);
  const namesEntry = fields.some(({ value }, at) => recorded.filter((entry) => entry[at] === value).length === 1);
  if (position < 0 || namesEntry) return undefined;
  // Stay as near to the recorded entry as possible: first by its values, and then by its position.
  const [chosen] = [...now.slice(position), ...now].sort((one, next) => matchesOf(next) - matchesOf(one));
  const alike = now.filter((entry) => entry.every((value, at) => at === 0 || value === chosen?.[at]));
  return { chosen: chosen?.[0] ?? null, offered: alike.flatMap(([value]) => value ?? []) };
}

/** Reads the fields from each innermost entry. A field of an outer entry, such as the room, repeats for each of them. */
function entriesOf(fields: readonly Offer[], offers: readonly Offer[]): readonly Values[] {
  const paths = fields.map(pathOf);
  const depthOf = (path: readonly string[]): number => path.filter((part) => INDEX.test(part)).length;
  const [deepest = []] = paths.toSorted((one, next) => depthOf(next) - depthOf(one));
  const values = new Map(offers.map((one) => [pathOf(one).join("/"), one.value]));
  return offers
    .map(pathOf)
    .filter((path) => path.length === deepest.length && sharedParts(path, deepest) === path.length)
    .map((entry) =>
      paths.map((path) => {
        const shared = sharedParts(path, entry);
        return values.get([...entry.slice(0, shared), ...path.slice(shared)].join("/"));
      }),
    );
}

/** The number of leading parts that two paths share. All list indexes count as equal. */
function sharedParts(path: readonly string[], other: readonly string[]): number {
  const differs = (part: string, at: number) =>
    part !== other[at] && !(INDEX.test(part) && INDEX.test(other[at] ?? ""));
  const first = path.findIndex(differs);
  return first < 0 ? path.length : first;
}

/** Returns `/rooms` for `/rooms/0/slots/2`, and undefined for a value outside a list. */
function outerListOf(offer: Offer): string | undefined {
  const path = pathOf(offer);
  const first = path.findIndex((part) => INDEX.test(part));
  return first < 0 ? undefined : path.slice(0, first).join("/");
}

function pathOf({ source: { header, value = "" } }: Offer): readonly string[] {
  return header === undefined && value.startsWith("/") ? value.split("/") : [];
}
