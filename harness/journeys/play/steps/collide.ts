/** Simulates a collision of two keys whose short hashes are equal. */

import type { Play } from "../play.ts";
import type { Rename } from "../service/renaming.ts";
import { renamedStates } from "../state/renamed-rows.ts";

/** Gives the rows of this play the hash of another key. Some key with that hash would have left the same rows. */
export async function collide(play: Play, toOtherHash: Rename): Promise<void> {
  await play.target.state.rewrite((now) => ({ ...now, states: renamedStates(now.states, play.base, toOtherHash) }));
}
