/** The control group: many unrelated operations at once. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/plan/attempts.ts";
import { barrierOf } from "../harness/plan/bursts.ts";

/** The target executes every operation of such a burst, so there are fewer of these bursts. */
const ROUNDS_PER_BURST = 10;

const scenario: Scenario = {
  id: "distinct-keys-at-once",
  title: "Concurrent requests with different keys",
  requirement: "Requests with different keys are all executed, even if their bodies are equal or empty",
  exercises: ["acknowledged-effect-exists", "distinct-keys-stay-distinct", "duplicates-cause-no-server-error"],

  plan(context) {
    const { rounds, bursts, endpoints, callers } = context;
    const size = bursts.at(-1) ?? 2;
    const many = (round: number, kind: string, shared: Partial<AttemptPlan>): Step => ({
      do: "burst",
      barrier: barrierOf(context, round),
      attempts: times(size, (number) => ({
        operation: `${kind}-r${round}-k${number}`,
        endpoint: endpoints[0].name,
        caller: callers[0],
        ...shared,
      })),
    });
    const withoutBody = endpoints.find(({ hasBody }) => !hasBody);
    return times(Math.ceil(rounds / ROUNDS_PER_BURST), (round) => [
      many(round, "own-body", {}),
      ...(context.repeatsReference ? [many(round, "same-body", { reference: `same-body-r${round}` })] : []),
      ...(withoutBody ? [many(round, "no-body", { endpoint: withoutBody.name })] : []),
    ]).flat();
  },
};

export default scenario;
