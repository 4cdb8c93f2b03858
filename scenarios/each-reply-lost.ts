/**
 * Redis executes a write, and the connection closes before its reply, at each write of an operation in turn. Some
 * clients of Redis then send the write again by themselves, and others report an error.
 */

import { requestsIn } from "../harness/model/run/recipe.ts";
import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { atStatements, placesFor, readAndRetried } from "../harness/operations/plan/at-statements.ts";
import { endpointNeed } from "../harness/operations/plan/need.ts";
import { SHORT_LEASE } from "../harness/operations/plan/needs.ts";

export default {
  id: "each-reply-lost",
  title: "The reply to each Redis write is lost in turn",
  requirement: "If Redis executes a write and its reply is lost, the operation still takes effect once",
  exercises: ["at-most-one-effect"],
  yield: 5,
  faulty: true,
  needs: [
    endpointNeed(
      "a request that writes to `${redis}`",
      (endpoint) => placesFor(endpoint, "reply-lost").length > 0,
      "the store proxy saw no request write to ${redis}, so no reply can be lost",
      "no-redis",
    ),
    SHORT_LEASE,
  ],

  /** Sends the first attempts of all endpoints before any retry, so that their leases expire at the same time. */
  plan(context) {
    // A quick run omits clients that retry after a success. A write that the Redis client resends does harm without any
    // retry.
    const trials = context.isCoreOnly ? { clientsOf: (one: AttemptPlan) => [{ ...one, stopsAtSuccess: true }] } : {};
    const injections = context.endpoints.flatMap((endpoint) =>
      atStatements(context, endpoint, "reply-lost", placesFor(endpoint, "reply-lost"), trials),
    );
    const retries = readAndRetried(requestsIn(injections));
    return [{ do: "while-fired", injections, inTime: retries }, ...retries];
  },
} satisfies Scenario;
