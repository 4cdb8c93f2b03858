/**
 * The process that holds a key is killed during the request, so it can neither finish the operation nor release the
 * key. The key must be free after the lease, and partial work must not count.
 */

import type { AttemptPlan, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { atAllEndpoints, attemptAt, numbered, onReplica, times } from "../harness/operations/plan/attempts.ts";
import { hasNoPhaseAfterEffect } from "../harness/operations/plan/core-faults.ts";
import { furtherSlowGroups } from "../harness/operations/plan/further-endpoints.ts";
import { amidSlowRequests } from "../harness/operations/plan/holders.ts";
import { either, need } from "../harness/operations/plan/need.ts";
import { RESTART, SHORT_LEASE, SLOW } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

const KILLED_REPLICA = 0;
const KILL = { fault: "kill-replica", replica: KILLED_REPLICA } as const;
const KEYS_PER_KILL = 6;
/** The number of operations that the leading client completes before the kill. */
const LEAD = 2;

/** Excludes queue consumers. The broker chooses their replica, so a message cannot target the one that is killed. */
const ONLY_REQUESTS = need(
  "no queue",
  ({ endpoints }) => endpoints.every(({ delivery }) => delivery !== "queue"),
  "a message cannot be sent to one replica",
);

export default {
  id: "holder-killed",
  title: "The process that holds a key is killed",
  requirement:
    "If the process is killed during a request, a retry gets a final response, and the operation takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: hasNoPhaseAfterEffect,
  needs: [either(SLOW, ONLY_REQUESTS), RESTART, SHORT_LEASE],

  plan(context) {
    const endpoint = slowEndpoint(context);
    if (endpoint === null) return times(context.samples, (kill) => amidRequests(context, kill)).flat();
    const kills = times(Math.ceil(context.samples / 3), (kill) => {
      const plain = attemptAt(context, endpoint.name, `kill${kill}`);
      return oneKill(numbered(keysAtOnce(context, KEYS_PER_KILL), plain), endpoint.slowMs);
    });
    const further = furtherSlowGroups(context, endpoint, keysAtOnce(context, KEYS_PER_KILL));
    return [
      ...warmUp(context, endpoint.name),
      ...kills.flat(),
      ...further.flatMap(({ attempts, slowMs }): readonly Step[] => [
        // The restarted replica is cold, and must reach the handlers before the next kill.
        {
          do: "persist",
          attempts: attempts.map((one) => ({ ...one, operation: `${one.endpoint}-warm-up`, replica: KILLED_REPLICA })),
        },
        ...oneKill(attempts, slowMs),
      ]),
    ];
  },
} satisfies Scenario;

function oneKill(attempts: readonly AttemptPlan[], slowMs: number): readonly Step[] {
  return [
    ...amidSlowRequests(attempts, slowMs, KILL, [{ do: "join" }, { do: "observe" }]),
    { do: "persist", attempts },
    { do: "send", attempts },
    { do: "observe" },
  ];
}

/**
 * Kills a replica whose requests cannot be made slow, as with SQLite. Several clients keep it busy, and the kill comes
 * when an extra client has finished its shorter list. So it hits a running request, however fast the service is.
 */
function amidRequests(context: PlanContext, kill: number): readonly Step[] {
  const operationsOf = (client: number, count: number) =>
    onReplica(KILLED_REPLICA, atAllEndpoints(context, count, `kill${kill}-client${client}`));
  const busy = times(keysAtOnce(context, KEYS_PER_KILL, 1.5), (client) => operationsOf(client, 2 * LEAD + 1));
  const lead = operationsOf(0, LEAD);
  const attempts = [...lead, ...busy.flat()];
  const killing: readonly Step[] = [
    { do: "send", attempts: lead },
    { do: "during", fault: KILL, steps: [{ do: "observe" }] },
  ];
  return [
    { do: "together", lanes: [killing, ...busy.map((own): readonly Step[] => [{ do: "send", attempts: own }])] },
    { do: "persist", attempts },
    { do: "send", attempts },
    { do: "observe" },
  ];
}
