/** Measures what limits a request, such as a stock or an order's total, before the search of states sends it. */

import type { SavedState } from "../../../../model/target/saved-state.ts";
import { amountFieldOf, amountLimitOf } from "../limits/amount-limit.ts";
import { resourcesOf } from "../limits/measure-resources.ts";
import { PLENTY, withMoreHeadroom } from "../limits/resource-edits.ts";
import type { ObjectAction, ObjectKind } from "./object-kinds.ts";
import { levelAt, recordedPosition } from "./position.ts";
import { savedResourcesOf, savedStepsOf } from "./saved-lines.ts";
import type { Sender } from "./sender.ts";

export async function measureAction(
  sender: Sender,
  kind: ObjectKind,
  action: ObjectAction,
  saved: readonly SavedState[],
) {
  const named = savedResourcesOf({ kind, saved }, action);
  const resources = await resourcesOf(sender, kind, action, named);
  if (amountFieldOf(sender.route, action) === undefined) return { resources, limit: undefined };
  const from = recordedPosition(kind, action);
  // Refill a small stock or balance first, or it would run out before we reach any other limit. Do not refill if the
  // snapshot file is from an earlier Idemproof release, because that release measured without a refill.
  const edits = (saved.length > 0 && named.length === 0 ? [] : resources.sure).flatMap((resource) => {
    const level = levelAt(from, action, resource);
    return level && level.headroom < PLENTY[0] * resource.need ? withMoreHeadroom(resource, level, PLENTY[0]) : [];
  });
  const { site } = savedStepsOf({ kind, saved }, action).find((one) => one.site && one.way !== "short") ?? {};
  return { resources, limit: await amountLimitOf(sender, kind, action, site, await sender.edit(from, edits)) };
}
