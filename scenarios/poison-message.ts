/**
 * A message that can never be processed, such as one that was cut off. A consumer that returns it to the head of its queue, and
 * takes one message at a time, processes nothing else.
 */

import type { AttemptPlan, Endpoint, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { abortedAfter, numbered } from "../harness/operations/plan/attempts.ts";
import { DELIVERIES } from "../harness/operations/plan/needs.ts";

/** The other messages must be processed before the broker gives up on the failing message. */
const CLIENT_TIMEOUT_MS = { others: 5_000, poison: 6_000 };

export default {
  id: "poison-message",
  title: "A message that always fails",
  requirement: "While a message fails again and again, the messages after it are processed",
  exercises: ["poison-does-not-block"],
  yield: 20,
  faulty: true,
  needs: [DELIVERIES],

  plan(context) {
    const receiving = context.endpoints.filter(({ delivery }) => delivery !== null);
    return receiving.flatMap((endpoint) => oneEndpoint(context, endpoint));
  },
} satisfies Scenario;

function oneEndpoint({ callers, replicas, samples }: PlanContext, { name, delivery }: Endpoint): readonly Step[] {
  const plain = { endpoint: name, caller: callers[0] };
  // Send one poison message per replica, because a free replica could process the other messages.
  const poison = numbered(replicas, { ...plain, operation: `${name}-poison` }).map(
    (attempt): AttemptPlan => ({ ...attempt, payload: { kind: "invalid" }, condition: "fails" }),
  );
  const others = numbered(samples, { ...plain, operation: `${name}-after` });
  if (delivery === "queue") {
    return [
      { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS.poison, poison) },
      { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS.others, others) },
      { do: "join" },
      { do: "observe" },
    ];
  }
  // Webhooks have no broker, so resend the poison messages as their sender would.
  return [...others.map((other): Step => ({ do: "send", attempts: [...poison, other] })), { do: "observe" }];
}
