/** Tests a key in the ways that the checks of a contract do, but judges only harm, and so needs no contract. */

import { tryAll } from "../columns/try-plans.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../journey-route.ts";
import { type Screened, withItsKey } from "./key-play.ts";
import { screenOddKeys } from "./odd-keys.ts";
import { screenFraction, screenJoinedFields, screenLongResponse, screenSwappedFields } from "./odd-payloads.ts";
import { screenRefusal } from "./refused-request.ts";
import { screenShortHash } from "./short-hash.ts";

const SCREENS = [
  screenOddKeys,
  screenShortHash,
  screenLongResponse,
  screenFraction,
  screenJoinedFields,
  screenSwappedFields,
  screenRefusal,
];

export const tryKeyHarms: Phase = async (route) => {
  if (route.run.ignoresRepeats) return;
  const suspects = (await screenAll(route)).filter(({ isSuspect }) => isSuspect);
  await tryAll(
    route.run,
    suspects.map(({ plan }) => plan()),
  );
};

/** Registers the requests of a saved trial, also if the service has been repaired since. */
export async function prepareKeyHarms(route: JourneyRoute): Promise<void> {
  for (const { plan } of await screenAll(route)) plan();
}

async function screenAll(route: JourneyRoute): Promise<readonly Screened[]> {
  const { key, response } = route.request;
  if (key === undefined || !hasOwnKey(route) || response.status >= 400) return [];
  const keyed = await withItsKey(route, key);
  const all: Screened[] = [];
  if (keyed.work.places.length > 0) for (const screen of SCREENS) all.push(...(await screen(keyed)));
  return all;
}
