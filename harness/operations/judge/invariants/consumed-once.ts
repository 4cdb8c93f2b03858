/** Senders deliver a message at least once, so the receiver has to recognise it. */
import type { History } from "../../../model/run/history.ts";
import { type Invariant, unnamed } from "../../../model/run/invariant.ts";
import { atMostOneEffect } from "./at-most-one-effect.ts";

export const consumedOnce = {
  id: "consumed-once",
  level: "must",
  statement: "A message takes effect at most once, however often it is delivered",

  check(history: History) {
    return history.run.isReceiver ? atMostOneEffect.check(history) : unnamed("deliveries");
  },
} as const satisfies Invariant;
