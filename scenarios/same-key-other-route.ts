/** One key for two different operations of the same API, or one event for two endpoints of a receiver. */

import type { Plan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import type { Subscriber } from "../harness/model/target/fan-out.ts";
import { attemptAt } from "../harness/operations/plan/attempts.ts";
import { rivalsInTurnAndRacing } from "../harness/operations/plan/bursts.ts";
import { bodyOf, keyOf } from "../harness/operations/plan/keys.ts";
import { need, needed } from "../harness/operations/plan/need.ts";

export default {
  id: "same-key-other-route",
  title: "Same key, another route",
  requirement:
    "A key that is reused on another route never gets the first route's response, and an " +
    "event sent to two endpoints is not lost",
  exercises: ["scopes-are-isolated", "acknowledged-message-has-its-effect"],
  yield: 20,
  needs: [
    need(
      "two `operations`",
      ({ endpoints }) => endpoints.length > 1,
      "the target file names only one operation",
      "one-operation",
    ),
  ],

  plan(context) {
    const { endpoints, callers } = context;
    const [one] = endpoints;
    const other = needed(endpoints[1]);
    if (one.subscribers !== undefined && context.contract.scope.endpoint === "undocumented") return fanOut(context);
    return rivalsInTurnAndRacing(context, (name) => [
      attemptAt(context, one.name, name),
      {
        operation: `${name}-other`,
        ...bodyOf(context, name),
        key: keyOf(name),
        endpoint: one.subscribers?.[0]?.endpoint ?? other.name,
        caller: callers[0],
      },
    ]);
  },
} satisfies Scenario;

/**
 * Sends one event to two endpoints. If they share an inbox table, the second may skip an event that only the first has
 * handled.
 */
function fanOut(context: PlanContext): Plan {
  const steps = context.endpoints.flatMap(({ name, subscribers = [] }) =>
    subscribers.map((subscriber) => afterSubscriber(context, name, subscriber)),
  );
  if (steps.length === 0) return { skip: "the target file names no two endpoints that can get the same event" };
  // Add an ordinary event, so that there is something to judge if the endpoints correctly refuse each other's events.
  const control = attemptAt(context, context.endpoints[0].name, "control");
  return [...steps, { do: "send", attempts: [control] }];
}

function afterSubscriber(context: PlanContext, endpoint: string, subscriber: Subscriber): Step {
  const operation = `${endpoint}-after-${subscriber.endpoint}`;
  const own = attemptAt(context, endpoint, operation);
  const first = { ...own, operation: `${operation}-first`, endpoint: subscriber.endpoint, key: keyOf(operation) };
  if (!subscriber.mustHandle) {
    // One effect is enough: the first endpoint may handle the event in place of the second.
    return {
      do: "send",
      attempts: [{ ...first, reference: operation, payload: { kind: "invalid", eventOf: endpoint } }, own],
    };
  }
  const payload = { kind: "original", isFanOut: true } as const;
  return {
    do: "send",
    attempts: [
      { ...first, ...bodyOf(context, operation), payload },
      { ...own, payload },
    ],
  };
}
