/** Two callers use the same key, by accident or on purpose. Neither may see the other's data or lose an operation. */

import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { furtherEndpoints } from "../harness/operations/plan/further-endpoints.ts";
import { bodyOf, controlAtUrl, keyOf } from "../harness/operations/plan/keys.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { TWO_CALLERS } from "../harness/operations/plan/needs.ts";

export default {
  id: "same-key-other-caller",
  title: "Same key, another caller",
  requirement:
    "Keys are scoped by caller: another caller's request with the same key is executed " +
    "and never gets the first caller's response",
  exercises: ["scopes-are-isolated", "acknowledged-effect-exists"],
  yield: 18,
  repeatsBodies: true,
  needs: [TWO_CALLERS],

  plan(context) {
    const { samples, endpoints, callers } = context;
    const [alice] = callers;
    const bob = needed(callers[1]);
    const ofBob = (operation: string, { operation: first, endpoint }: AttemptPlan): AttemptPlan => ({
      operation,
      key: keyOf(first),
      endpoint,
      caller: bob,
    });
    const tested = [
      ...times(samples, () => ({ ...endpoints[0], repeatsReference: context.repeatsReference })),
      ...furtherEndpoints(context, endpoints[0]),
    ];
    const steps = tested.flatMap(({ name: endpoint, repeatsReference = false }, index): readonly Step[] => {
      const sample = index + 1;
      const ofAlice = (operation: string): AttemptPlan => ({ operation, endpoint, caller: alice });
      /**
       * Builds the second caller's request with the same key and body. A service that ignores the caller would replay
       * the first response.
       */
      const twinOf = (operation: string, first: AttemptPlan): AttemptPlan => ({
        ...ofBob(operation, first),
        ...bodyOf({ repeatsReference }, first.operation),
      });
      const first = ofAlice(`s${sample}`);
      const twin = twinOf(`s${sample}-twin`, first);
      const own = ofAlice(`s${sample}-own`);
      const other = ofBob(`s${sample}-other`, own);
      const racing = ofAlice(`s${sample}-race`);
      const rivals = [racing, twinOf(`s${sample}-rival`, racing)];
      return [
        { do: "send", attempts: [first, twin, first, twin, own, other, own, other] },
        // In every second race, each request is sent once, so that it can only conflict with the other caller's.
        {
          do: "burst",
          barrier: barrierOf(context, sample),
          attempts: sample % 2 === 0 ? [...rivals, ...rivals] : rivals,
        },
        { do: "send", attempts: rivals },
      ];
    });
    return [...steps, ...controlAtUrl(context, { endpoint: endpoints[0].name, caller: bob })];
  },
} satisfies Scenario;
