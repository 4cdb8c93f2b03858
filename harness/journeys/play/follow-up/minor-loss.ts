/**
 * Recognises failures that lose only a minor effect, such as a notification. Confirming a lost effect needs a restart
 * of the service. If restarts are slow, the run confirms these minor failures last.
 */

import type { EffectPattern } from "../../../model/run/effect-bound.ts";
import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";

/**
 * Whether a failed trial did its main work, and lacks only calls or new rows without an amount, such as a notification.
 * `clean` lists the changes of a baseline run.
 * `bookings` lists the changes in `clean` that call a provider or move an amount.
 */
export function isMinorLoss(
  { level, sites, places }: Pick<TrialReview, "level" | "sites" | "places">,
  clean: readonly StateChange[],
  bookings: readonly EffectPattern[],
): boolean {
  const lost = clean.filter(({ place }) => places.includes(place));
  const hasAmount = bookings.some(({ place, cells = {} }) => places.includes(place) && Object.keys(cells).length > 0);
  const isLoss = level === "failure" && lost.length > 0 && sites.every((site) => site.startsWith("less "));
  const isAside = lost.length < clean.length && lost.every(({ kind }) => kind === "call" || kind === "insert");
  return isLoss && isAside && !hasAmount;
}
