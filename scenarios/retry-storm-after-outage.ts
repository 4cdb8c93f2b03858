/**
 * Everything fails at once while requests are running: all replicas, or their links to the database. The clients retry
 * without success, and when the outage is over they all retry at the same moment.
 */

import type { FaultStep } from "../harness/model/run/fault.ts";
import type { PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import {
  abortedAfter,
  atAllEndpoints,
  attemptAt,
  copies,
  numbered,
  slowly,
  times,
} from "../harness/operations/plan/attempts.ts";
import { underFaults } from "../harness/operations/plan/fault-steps.ts";
import { either } from "../harness/operations/plan/need.ts";
import { link, RESTART, SHORT_LEASE } from "../harness/operations/plan/needs.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { slowEndpoint } from "../harness/operations/plan/slow-endpoint.ts";

const KEYS_AT_WORK = 8;
const KEYS_LATER = 16;
const RETRIES_PER_KEY = 3;
/** The client's timeout during the outage. */
const CLIENT_TIMEOUT_MS = 250;

export default {
  id: "retry-storm-after-outage",
  title: "Retry storm after an outage",
  requirement:
    "When all clients retry at once after an outage, every operation gets a final response and takes effect once",
  exercises: ["at-most-one-effect", "acknowledged-effect-exists", "every-key-resolves"],
  faulty: true,
  isLong: true,
  usesLinks: true,
  needs: [either(RESTART, link("database")), SHORT_LEASE],

  plan(context) {
    const outages = outagesOf(context);
    return outages.flatMap((outage) => oneOutage(context, outage));
  },
} satisfies Scenario;

interface Outage {
  readonly name: string;
  /** The faults that cause the outage, one per replica. */
  readonly faults: readonly FaultStep[];
}

function outagesOf({ replicas, canKill, links }: PlanContext): readonly Outage[] {
  const everywhere = (fault: FaultStep): readonly FaultStep[] =>
    times(replicas, (number) => ({ ...fault, replica: number - 1 }));
  return [
    ...(canKill ? [{ name: "killed", faults: everywhere({ fault: "kill-replica" }) }] : []),
    ...(links.database === "there"
      ? [{ name: "cut-off", faults: everywhere({ fault: "link-down", link: "database" }) }]
      : []),
  ];
}

function oneOutage(context: PlanContext, { name, faults }: Outage): readonly Step[] {
  const { endpoints } = context;
  const slow = slowEndpoint(context);
  const running = numbered(
    keysAtOnce(context, KEYS_AT_WORK),
    attemptAt(context, (slow ?? endpoints[0]).name, `${name}-at-work`),
  );
  const all = [...running, ...atAllEndpoints(context, keysAtOnce(context, KEYS_LATER), `${name}-later`)];
  const timingOut: readonly Step[] = [{ do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS, all) }, { do: "join" }];
  return [
    { do: "start", attempts: slow === null ? running : slowly(running) },
    ...(slow === null ? [] : [{ do: "wait", ms: Math.ceil(slow.slowMs / 2) } as const]),
    ...underFaults(faults, [{ do: "join" }, ...timingOut, ...timingOut]),
    {
      do: "burst",
      barrier: "last-body-byte",
      mayMiss: true,
      attempts: all.flatMap((attempt) => copies(RETRIES_PER_KEY, attempt)),
    },
    { do: "persist", attempts: all },
    { do: "send", attempts: all },
    { do: "observe" },
  ];
}
