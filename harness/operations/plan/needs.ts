/** Prerequisites that several scenarios share. A scenario requires a contract promise only if it tests that promise. */
import type { LinkName } from "../../model/run/fault.ts";
import { hasLongLease, LEASE_MS_MAX } from "../../model/run/retry-policy.ts";
import type { Need } from "../../model/run/scenario.ts";
import { everyPlaceAt, noCalls, noFailure, noPlaceAt } from "./failpoints.ts";
import { both, endpointNeed, need } from "./need.ts";
import { refusedByProxy } from "./refused-in-turn.ts";

export const PAUSE = need(
  "`start`",
  ({ canPause }) => canPause,
  "only a service that Idemproof starts can be paused (start)",
  "not-started",
);

export const RESTART = need(
  "`start`",
  ({ canKill }) => canKill,
  "only a service that Idemproof starts can be killed and restarted (start)",
  "not-started",
);

export const TWO_REPLICAS = need(
  "two replicas",
  ({ replicas }) => replicas > 1,
  "the scenario needs a second replica (start.replicas)",
  "one-replica",
);

/**
 * A takeover needs a duplicate that gets past the stalled key holder. In the holder's own process, the duplicate may
 * wait for the holder instead.
 */
export const TAKEOVER = need(
  'two replicas, or one that responds "in progress" to duplicates',
  ({ replicas, holdsDuplicates }) => replicas > 1 || !holdsDuplicates,
  'the only replica never responds "in progress" to a duplicate, so a takeover needs a second replica (start.replicas)',
  "one-replica",
);

export const TWO_CALLERS = need(
  "two `callers`",
  ({ callers }) => callers.length > 1,
  "the target file names only one caller (callers)",
  "one-caller",
);

export const POSTGRES = need(
  "`${postgres}`",
  ({ hasDatabase }) => hasDatabase,
  "the service does not use Idemproof's database (${postgres})",
  "no-postgres",
);

const DATABASE = need(
  "`${postgres}`, SQLite in `${scratch}`, or several databases",
  (context) =>
    context.hasDatabase ||
    !!context.hasSqlite ||
    context.endpoints.some((one) => refusedByProxy(context, one).length > 0),
  "the service does not use Idemproof's database (${postgres}), or a SQLite file in ${scratch}",
  "no-postgres",
);

export const REFUSABLE_WRITES: Need = {
  text: DATABASE.text,
  unmet: (context) =>
    context.endpoints.every(({ writesNothing }) => writesNothing)
      ? { skip: "no request writes anything to the database, so no write can be refused", kind: "no-such-step" }
      : DATABASE.unmet(context),
};

export const PROCESSOR = both(
  {
    text: "`dependencies`, or `operations.*.downstream`",
    unmet: (context) => (context.endpoints.some(({ isDownstream }) => isDownstream) ? null : noCalls(context)),
  },
  need(
    "`${processor}`",
    ({ hasProcessor }) => hasProcessor,
    "the service does not use Idemproof's test processor (${processor})",
    "no-calls",
  ),
);

export const CALLS: Need = {
  text: "`dependencies`",
  unmet(context) {
    const { endpoints, hasDependencies } = context;
    if (endpoints.some(({ calls }) => calls !== undefined)) return null;
    if (hasDependencies || !endpoints.some(({ isDownstream }) => isDownstream)) return noCalls(context);
    return {
      skip: "the target file names only Idemproof's test processor, which has its own scenarios",
      kind: "only-processor",
    };
  },
};

export const SLOW = endpointNeed(
  "`operations.*.slow`",
  ({ slowMs }) => slowMs !== null,
  "no duplicate can arrive during a running request: the target file names no way to make a handler slow " +
    "(operations.<name>.slow), and Idemproof found no statement to hold",
  "no-slow",
);

export const SLOW_OR_URL: Need = {
  text: `${SLOW.text}, or \`--url\``,
  unmet: (context) => (context.direct ? null : SLOW.unmet(context)),
};

export const FAILURE: Need = {
  text: "`operations.*.fails`",
  unmet: (context) => (context.endpoints.some(({ canFail }) => canFail) ? null : noFailure(context)),
};

export const OUTCOME = endpointNeed(
  "`operations.*.outcome`",
  ({ fields }) => fields.length > 0,
  "the target file names no outcome fields that could be changed",
  "no-outcome",
);

export const SETUP = endpointNeed(
  "`operations.*.setup`",
  // Exclude deliveries, because a sender never reuses an id for messages about two objects. The `related` groups cover
  // new ids for one object.
  ({ hasSetup, delivery }) => hasSetup === true && delivery === null,
  "no operation acts on a resource of its own, such as a payment (operations.<name>.setup)",
  "no-setup",
);

export const INVALID = endpointNeed(
  "`operations.*.invalid`",
  ({ hasInvalid }) => hasInvalid,
  "the target file names no invalid payload of a client request (operations.<name>.invalid)",
  "no-invalid",
);

export const DELIVERIES = endpointNeed(
  "`deliveries`",
  ({ delivery }) => delivery !== null,
  "the target file names no messages that the service receives (deliveries)",
  "no-deliveries",
);

export const SHORT_LEASE: Need = {
  text: `\`contract.leaseMs\` of at most ${LEASE_MS_MAX}, or undocumented`,
  unmet: ({ contract }) =>
    hasLongLease(contract)
      ? {
          skip: `a run does not wait for a lease of ${contract.leaseMs} ms; start the service with ${LEASE_MS_MAX} ms or less and set contract.leaseMs`,
        }
      : null,
};

export function retentionUpTo(limitMs: number): Need {
  return need(
    `\`contract.retentionMs\` of at most ${limitMs}`,
    ({ contract: { retentionMs } }) => retentionMs !== "undocumented" && retentionMs <= limitMs,
    `a run waits only for a short retention; start the service with ${limitMs} ms or less and set contract.retentionMs`,
    "long-retention",
  );
}

/** Requires an operation that passes one of `phases` and, if given, the phase `also`. */
export function failpoint(phases: readonly string[], also?: string): Need {
  const names = phases.map((phase) => `\`${phase}\``).join(" or ");
  return {
    text: `a failpoint ${names}${also === undefined ? "" : `, and one \`${also}\``}`,
    unmet(context) {
      const places = everyPlaceAt(context, phases);
      if (places.length === 0) return noPlaceAt(context, phases);
      if (also === undefined || places.some(({ endpoint }) => endpoint.phases.includes(also))) return null;
      return noPlaceAt(context, [also]);
    },
  };
}

export function link(name: LinkName): Need {
  return {
    text: `Toxiproxy on the ${name} link`,
    unmet({ links: { [name]: state } }) {
      if (state === "there") return null;
      return state === "absent" ? { skip: `the service has no ${name} link that can carry faults` } : state;
    },
  };
}

/** A dependency's mock injects connection faults itself, so it needs no Toxiproxy. */
export const PROCESSOR_LINK: Need = {
  text: `${link("processor").text}, or ${CALLS.text}`,
  unmet: (context) => (context.endpoints.some(({ usualCall }) => usualCall) ? null : link("processor").unmet(context)),
};
