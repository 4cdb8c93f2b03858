/** The control group: many unrelated operations at once. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { furtherEndpoints } from "../harness/operations/plan/further-endpoints.ts";

/** Send one burst per this many rounds, because the target executes every request in it. */
const ROUNDS_PER_BURST = 10;
/** A small burst is enough, because any two requests reveal a target that treats equal bodies as duplicates. */
const EQUAL_BODIES_MAX = 10;

export default {
  id: "distinct-keys-at-once",
  title: "Concurrent requests with different keys",
  requirement: "Requests with different keys are all executed, even if their bodies are equal or empty",
  exercises: ["acknowledged-effect-exists", "distinct-keys-stay-distinct", "duplicates-cause-no-server-error"],

  plan(context) {
    const { rounds, bursts, endpoints, callers } = context;
    const largest = bursts.at(-1) ?? 2;
    const few = Math.min(largest, EQUAL_BODIES_MAX);
    const many = (round: number, kind: string, size: number, shared: Partial<AttemptPlan>): Step => ({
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
    const further = furtherEndpoints(context, endpoints[0], withoutBody ?? endpoints[0]).map(({ name }) =>
      many(1, name, few, { endpoint: name }),
    );
    return times(Math.ceil(rounds / ROUNDS_PER_BURST), (round) => [
      many(round, "own-body", largest, {}),
      ...(context.repeatsReference ? [many(round, "same-body", few, { reference: `same-body-r${round}` })] : []),
      ...(withoutBody ? [many(round, "no-body", few, { endpoint: withoutBody.name })] : []),
    ])
      .flat()
      .concat(further);
  },
} satisfies Scenario;
