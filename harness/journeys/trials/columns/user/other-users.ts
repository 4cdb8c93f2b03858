/** Trials in which another user sends an idempotency key that is already used. */

import { hasOwnKey, isShared, type JourneyRoute } from "../../journey-route.ts";
import { withErrorControls } from "../../keys/error-controls.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { whyNoKey } from "../payload/without-key.ts";
import { tryAll } from "../try-plans.ts";
import { askAboutUserHeaders } from "./user-headers.ts";
import { otherUserPlans, secondCredentialPlans } from "./user-plans.ts";

export async function tryOtherUsers(route: JourneyRoute): Promise<void> {
  const id = "its key from another user";
  if (!hasOwnKey(route)) return noteUnplayed(route, "user", id, whyNoKey(route));
  if (isShared(route, "caller")) noteUnplayed(route, "user", id, "the contract lets users share their keys");
  else {
    await tryAll(route.run, await withErrorControls(route, await otherUserPlans(route)));
    await askAboutUserHeaders(route);
  }
  if (!route.run.ignoresRepeats) await tryAll(route.run, await secondCredentialPlans(route));
}
