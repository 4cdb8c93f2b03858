/** Trials in which another user sends an idempotency key that is already used. */

import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { noteRemark } from "../../experiments/life/key-life.ts";
import { hasOwnKey, isShared, type JourneyRoute } from "../../journey-route.ts";
import { controlsOf, withErrorControls } from "../../keys/error-controls.ts";
import { noteUnplayed } from "../../keys/unplayed.ts";
import { whyNoKey } from "../payload/without-key.ts";
import { tryAll } from "../try-plans.ts";
import { askAboutUserHeaders } from "./user-headers.ts";
import { otherUserPlans, secondCredentialPlans } from "./user-plans.ts";

const KEY_REFUSALS = [400, 409, 422];

export async function tryOtherUsers(route: JourneyRoute): Promise<void> {
  const id = "its key from another user";
  if (!hasOwnKey(route)) return noteUnplayed(route, "user", id, whyNoKey(route));
  if (isShared(route, "caller")) noteUnplayed(route, "user", id, "the contract lets users share their keys");
  else {
    const plans = await withErrorControls(route, await otherUserPlans(route));
    await tryAll(route.run, plans);
    await noteRefusedUser(route, plans);
    await askAboutUserHeaders(route);
  }
  if (!route.run.ignoresRepeats) await tryAll(route.run, await secondCredentialPlans(route));
}

/** A refusal leaks nothing, and random keys never collide. So this is only a note. */
async function noteRefusedUser(route: JourneyRoute, plans: readonly TrialPlan[]): Promise<void> {
  const pairs = await controlsOf(route, plans, ({ status }) => KEY_REFUSALS.includes(status));
  const refused = pairs.find(({ control }) => control?.reading === "success");
  if (refused === undefined) return;
  const text = `a second user gets ${refused.last.status} for a key that the first one has used. If keys can be guessed or are equal, one user blocks another. Make the user part of the key`;
  noteRemark(route, text);
}
