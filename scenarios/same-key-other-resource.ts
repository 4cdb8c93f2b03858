/** One key for the same action on two resources, such as the captures of two payments. Often only the path differs. */
import type { AttemptPlan, Scenario, Step } from "../harness/model/run/scenario.ts";
import { SHARED_TEXT } from "../harness/model/target/operation.ts";
import { times } from "../harness/operations/plan/attempts.ts";
import { rivalsInTurnAndRacing } from "../harness/operations/plan/bursts.ts";
import { controlAtUrl, keyOf } from "../harness/operations/plan/keys.ts";
import { SETUP } from "../harness/operations/plan/needs.ts";

export default {
  id: "same-key-other-resource",
  title: "Same key, another resource",
  requirement:
    "A request that reuses a key on another resource is executed or refused, and " +
    "never gets the first resource's response",
  exercises: ["scopes-are-isolated"],
  yield: 20,
  needs: [
    {
      text: `${SETUP.text}, or \`--other-request\``,
      unmet: (context) => (context.direct?.hasOtherRequest ? null : SETUP.unmet(context)),
    },
  ],

  plan(context) {
    const [caller] = context.callers;
    const rivals = (endpoint: string, name: string, shared: Partial<AttemptPlan> = {}): readonly AttemptPlan[] => {
      const first = { operation: `${endpoint}-${name}`, endpoint, caller, ...shared };
      return [
        first,
        { ...first, operation: `${first.operation}-other`, key: keyOf(first.operation), onOtherResource: true },
      ];
    };
    if (context.direct) {
      const [{ name }] = context.endpoints;
      const steps = times(context.samples, (sample): Step => {
        // One marker makes the bodies equal, so that only the route can tell the requests apart.
        const pair = rivals(name, `s${sample}`, { reference: `${name}-s${sample}` });
        return { do: "send", attempts: [...pair, ...pair] };
      });
      return [...steps, ...controlAtUrl(context, { endpoint: name, caller, onOtherResource: true })];
    }
    return context.endpoints
      .filter(({ hasSetup }) => hasSetup)
      .flatMap(({ name: endpoint, canShareText }): readonly Step[] => [
        ...rivalsInTurnAndRacing(context, (name) => rivals(endpoint, name)),
        // Also send identical bodies. Different markers would hide a fingerprint that covers the body but not the id in
        // the path.
        ...(canShareText
          ? [{ do: "send", attempts: rivals(endpoint, "equal", { payload: SHARED_TEXT }) } as const]
          : []),
      ]);
  },
} satisfies Scenario;
