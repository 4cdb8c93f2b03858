/** A sender does not repeat an acknowledged message, so its effect must exist by then. */
import type { History } from "../../model/run/history.ts";
import { type Invariant, unnamed } from "../../model/run/invariant.ts";
import { acknowledgedEffectExists } from "./acknowledged-effect-exists.ts";

export const acknowledgedMessageHasItsEffect = {
  id: "acknowledged-message-has-its-effect",
  level: "must",
  statement: "A message that was acknowledged has taken effect",

  check(history: History) {
    return history.run.isReceiver ? acknowledgedEffectExists.check(history) : unnamed("deliveries");
  },
} as const satisfies Invariant;
