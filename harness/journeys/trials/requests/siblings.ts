/**
 * Further operations of the same kind as a recorded request. With a key, they have new keys. Without one, a value such
 * as a name may be what makes a request the same, and a clean play shows whether the service takes another.
 */

import type { FixedRequest } from "../../play/play.ts";
import { holds } from "../../play/state/checkpoint.ts";
import { RANDOM_ID } from "../../play/state/row-cells.ts";
import { fieldsOf, withReplaced } from "../../record/exact-request.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../journey-route.ts";
import { copyOf, withNewKey } from "./variants.ts";

const FIELDS_MAX = 3;
/** The end of the first word, so that an address or a file name keeps its form. */
const FREE_PART = /(?<=^[a-z\d]+)[a-z\d]{2}(?![a-z\d])/i;

/** `number`: from 1. */
export type Siblings = (number: number) => FixedRequest;

/** So many requests of one kind, and the checkpoint on which they can be sent. */
export interface Series {
  readonly nth: Siblings;
  readonly length: number;
  readonly from: { readonly story?: string };
}

/** Null: there is no way to make one, or no check that two of them could both pass. */
export async function siblingsOf(route: JourneyRoute): Promise<Siblings | null> {
  const { request, run } = route;
  if (request.isSigned) return null;
  if (request.key !== undefined || run.facts.repeat?.effect === "runs-again")
    return (number) => withNewKey(request, number);
  const { points } = await run.plays.of([run.name]);
  const checks = points.length === 0 || points.some(({ at }) => at.kind === "read");
  if (!checks || !request.changes.some(({ kind }) => kind === "insert")) return null;
  for (const siblings of withNewValues(request))
    if ((await run.plays.of([join(route, siblings(1))])).play.open.length === 0) return siblings;
  return null;
}

/** The ways to change the texts that the request has newly stored: all of them, and then each alone. */
export function withNewValues(request: JourneyRequest): readonly Siblings[] {
  const isNew = (value: string): boolean =>
    holds(request.settled, JSON.stringify(value)) && !holds(request.before, JSON.stringify(value));
  const isFreeText = (value: string) => (/^\D/.test(value) || value.match(RANDOM_ID)) && FREE_PART.test(value);
  const free = [...fieldsOf(request.request)].filter(([, value]) => isFreeText(value) && isNew(value));
  const choices = free.length > 1 ? [free, ...free.slice(0, FIELDS_MAX).map((one) => [one])] : free.map((one) => [one]);
  return choices.map((fields) => (number) => {
    const other = fields.reduce(
      (changed, [, value]) => withReplaced(changed, value, value.replace(FREE_PART, String(number).padStart(2, "0"))),
      request.request,
    );
    const names = fields.map(([pointer]) => pointer.slice(1)).join(" and ");
    return copyOf(request, `with a new ${names}${number > 1 ? ` (${number})` : ""}`, other);
  });
}
