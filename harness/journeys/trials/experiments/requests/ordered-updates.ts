/** Recognises two updates of one object that carry their own order, as the events of a provider do. */

import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { epochMsOf, WHOLE_TIME } from "../../../../model/text/dates.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { sharesRow } from "./shared-rows.ts";

/** A later time is a deadline that a user has chosen. */
const AHEAD_MS_MAX = 3_600_000;

/**
 * Whether the second request sets the same row, and has a later time of the past. A number that grows by one counts only
 * beside another changed field, because a quantity may grow too.
 */
export function areInOrder(first: JourneyRequest, second: JourneyRequest): boolean {
  if (first === second || first.route !== second.route || first.request.method === "GET") return false;
  const [ours, theirs] = [fieldsOf(first.request), fieldsOf(second.request)];
  const pairs = [...ours].flatMap(([name, was]) => {
    const now = theirs.get(name) ?? was;
    return now === was ? [] : { was, now };
  });
  const isLater = ({ was, now }: (typeof pairs)[number]): boolean =>
    WHOLE_TIME.test(was) && WHOLE_TIME.test(now)
      ? epochMsOf(was) < epochMsOf(now) && epochMsOf(now) < Date.now() + AHEAD_MS_MAX
      : isNumeric(was) && Number(now) - Number(was) === 1;
  return pairs.length > 1 && pairs.some(isLater) && sharesRow(first, second);
}
