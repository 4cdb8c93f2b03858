/** Lets another user send a used key. */

import { hasOwnKey, isShared, type JourneyRoute } from "../../journey-route.ts";
import { whyNoKey } from "../payload/without-key.ts";
import { tryAll } from "../try-plans.ts";
import { askAboutUserHeaders } from "./user-headers.ts";
import { otherUserPlans, secondCredentialPlans } from "./user-plans.ts";

export async function tryOtherUsers(route: JourneyRoute): Promise<void> {
  const { run } = route;
  if (!hasOwnKey(route)) return run.noteGap("user", ...whyNoKey(route));
  const plans = isShared(route, "caller") ? "the contract lets users share their keys" : await otherUserPlans(route);
  if (typeof plans === "string") run.noteGap("user", "limit", plans);
  else await tryAll(run, plans);
  if (!isShared(route, "caller")) await askAboutUserHeaders(route);
  if (!run.hasFailed("repeat")) await tryAll(run, await secondCredentialPlans(route));
}
