/**
 * A control run sends the recorded request without a fault between trials,
 * to check that restoring the checkpoint still works.
 */

import { RATE_LIMITED } from "../../../model/run/trial-situation.ts";
import type { CleanPlays } from "./clean-plays.ts";
import { expiredTokenIn } from "./expired-token.ts";

/** Thrown when the request no longer behaves as recorded, even without a fault and after a restart. */
export class ControlLost extends Error {}

/** Checks that the request still behaves as recorded. If not, tries `recover`, a fresh customer, a restart, and then throws `ControlLost`. */
export async function control(plays: CleanPlays, recover?: () => Promise<boolean>): Promise<void> {
  const { target } = plays;
  if ((await plays.control()) || (await recover?.())) return;
  const expired = expiredTokenIn(plays.main.request);
  if (expired !== undefined) throw new ControlLost(expired);
  // Aliases for objects would cost the route its late repeats, which one restart does not.
  const mayBeCached = !plays.restoring.aliases && target.aliases.levelsFor(plays.main.request).includes("customers");
  if (mayBeCached && (await plays.control({ aliases: "customers" }))) {
    plays.restoring = { ...plays.restoring, aliases: "customers" };
    return target.aliases.noteHelp("customers");
  }
  target.restarts.areUseless ||= !(await plays.control({ restarts: true }));
  if (target.restarts.areUseless && plays.lastControl?.hasMetRateLimit) throw new ControlLost(RATE_LIMITED);
  if (target.restarts.areUseless)
    throw new ControlLost("a clean play no longer equals the recording, also after a restart");
  target.hasMemory = true;
}
