/** Puts items into copies of a recorded request. Each copy must count as a new request, or its key would hide the items. */

import type { ItemList } from "../../../../core/item-lists.ts";
import { changed } from "../../../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { clientIdsOf, freshId } from "../../../record/identity/client-ids.ts";
import { partsOf, type RequestPart, withId } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { copyOf } from "../requests/variants.ts";

/** Makes the request that stands at `position` in a sequence, from 0. Requests at one position share their key. */
export type Envelope = (items: readonly string[], position: number, words: string) => FixedRequest;

/**
 * The ways to make a new request: with a new key, with all ids outside the list new, or with none.
 * Such an id may name the batch, but it may also be the scope of the items' ids, as that of a device is.
 */
export function envelopesOf(recorded: JourneyRequest, list: ItemList): readonly Envelope[] {
  const withItems = (items: readonly string[]) =>
    changed(recorded.request, { body: Buffer.from(list.bodyWith(items)), cuts: [] });
  const empty = withItems([]);
  const keys = partsOf(empty, recorded.route)
    .filter(({ value }) => String(value) === recorded.key)
    .slice(0, 1);
  const others = clientIdsOf({ ...recorded, request: empty }).filter(({ value }) => String(value) !== recorded.key);
  const mayBeScope = keys.some(({ place }) => place !== "header");
  const ways = [keys, ...(others.length > 0 ? [[...keys, ...others]] : []), ...(mayBeScope ? [[]] : [])];
  return ways.map((ids) => {
    const renewals = ids.map(renewalOf);
    return (items, position, words) => {
      const request = renewals.reduce((copy, renew) => renew(copy, position), withItems(items));
      // As with an event, the work happens once, and a repeat may get another response.
      return { ...copyOf(recorded, words, request), onceBy: "event", key: undefined, idFields: [] };
    };
  });
}

function renewalOf(part: RequestPart): (request: HttpRequest, position: number) => HttpRequest {
  const ids = [String(part.value)];
  return (request, position) => {
    while (ids.length <= position) {
      const id = freshId({ value: ids.at(-1) });
      ids.push(ids.includes(id) ? `${id}${ids.length}` : id);
    }
    return position === 0 ? request : withId(request, part, ids[position] ?? "");
  };
}
