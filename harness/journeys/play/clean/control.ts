/** A control is a clean play between trials. It shows that a restore still gives the state of the recording. */

import type { CleanPlays } from "./clean-plays.ts";
import { expiredTokenIn } from "./expired-token.ts";

/** A clean play no longer equals the recording, even after a restart. */
export class ControlLost extends Error {}

/** Throws `ControlLost`. `recover` is tried before a restart, and resolves to whether the request works again. */
export async function control(plays: CleanPlays, recover?: () => Promise<boolean>): Promise<void> {
  const { target } = plays;
  if ((await plays.control()) || (await recover?.())) return;
  const expired = expiredTokenIn(plays.main.request);
  if (expired !== undefined) throw new ControlLost(expired);
  target.isRestartUseless ||= !(await plays.control({ restarts: true }));
  if (target.isRestartUseless)
    throw new ControlLost("a clean play no longer equals the recording, also after a restart");
  target.hasMemory = true;
}
