/** The kinds of trials in the scorecard's column `user`, in running order. */

import type { CellList } from "../listed-phase.ts";
import { ifKey } from "../phase-sizes.ts";
import { tryOtherUsers } from "./other-users.ts";

export const USER: CellList["phases"] = [
  {
    title: "other users",
    play: tryOtherUsers,
    size: ifKey(2),
    effort: 2.5,
    scenarios: ["same-key-other-caller"],
    needsFirstEnvironment: true,
    isBasic: true,
  },
];
