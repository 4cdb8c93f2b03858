/** Duplicates arrive while the first request is still running. This is the longest window for a race. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { burstOfKeys } from "../harness/operations/plan/bursts.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { SLOW } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const KEYS_AT_ONCE = 5;

export default {
  id: "duplicates-against-slow-handler",
  title: "Duplicates while a slow request is running",
  requirement: "While a request is running, its duplicates must wait and are not executed",
  exercises: [
    "at-most-one-effect",
    "conflict-only-while-in-flight",
    "conflict-invites-retry",
    "duplicates-get-a-promised-answer",
  ],
  needs: [SLOW],

  plan(context) {
    const endpoint = needed(slowEndpoint(context));
    const { rounds, bursts } = context;
    const keys = keysAtOnce(context, KEYS_AT_ONCE);
    const perKey = Math.max(2, Math.floor((bursts.at(-1) ?? 2) / keys));
    const slow = (name: string): AttemptPlan => ({ ...attemptAt(context, endpoint.name, name), condition: "slow" });
    return times(Math.ceil(rounds / keys), (round) => [
      burstOfKeys(context, round, keys, (name) => copies(perKey, slow(name))),
      { do: "send" as const, attempts: times(keys, (number) => slow(`r${round}-k${number}`)) },
    ]).flat();
  },
} satisfies Scenario;
