/** Two payloads race for one key. One of them may win, and the other must not get its response. */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { attemptAt, copies, times } from "../harness/operations/plan/attempts.ts";
import { burstOfKeys } from "../harness/operations/plan/bursts.ts";
import { withOtherPayload } from "../harness/operations/plan/keys.ts";
import { need, needed } from "../harness/operations/plan/need.ts";
import { SLOW_OR_URL } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { runningEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const KEYS_AT_ONCE = 5;

export default {
  id: "other-payload-in-flight",
  title: "A different payload while the first request is running",
  requirement: "If two different payloads arrive at once with the same key, at most one is accepted",
  exercises: ["no-replay-across-mismatch", "no-effect-without-acceptance"],
  yield: 5,
  needs: [
    SLOW_OR_URL,
    need(
      "a `contract.fingerprint` other than `none`",
      ({ contract }) => contract.fingerprint !== "none",
      "the contract compares no payloads (contract.fingerprint), so another payload is only another duplicate",
      "not-promised",
    ),
    need(
      "`operations.*.outcome`",
      (context) => runningEndpoint(context)?.fields.length !== 0,
      "the operation that can be made slow has no outcome field that could be changed",
      "no-outcome",
    ),
  ],

  plan(context) {
    const endpoint = needed(runningEndpoint(context));
    const { rounds, bursts } = context;
    const keys = keysAtOnce(context, KEYS_AT_ONCE);
    const each = Math.max(1, Math.floor((bursts.at(-1) ?? 2) / keys / 2));
    const first = (name: string): AttemptPlan => ({
      ...attemptAt(context, endpoint.name, name),
      ...(!context.direct && { condition: "slow" }),
    });
    const other = (name: string): AttemptPlan => withOtherPayload(first(name));
    return times(Math.ceil(rounds / keys), (round) => {
      const names = times(keys, (number) => `r${round}-k${number}`);
      return [
        burstOfKeys(context, round, keys, (name) => [...copies(each, first(name)), ...copies(each, other(name))]),
        // Sent twice: each payload must get the same result again after the other one was sent.
        {
          do: "send" as const,
          attempts: names.flatMap((name) => [first(name), other(name), first(name), other(name)]),
        },
      ];
    }).flat();
  },
} satisfies Scenario;
