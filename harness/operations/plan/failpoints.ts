/** Phases of operations at which a fault can be placed. */

import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";
import type { Skip } from "../../model/run/skip-kind.ts";

export interface Place {
  readonly endpoint: Endpoint;
  readonly phase: string;
}

/**
 * The phase where the effect is committed but the request has more statements to send. It is known only from observed
 * statements.
 */
export const EFFECT_COMMITTED = "effect-committed";

export const NOT_IN_CORE: Skip = {
  skip: "left out, because --quick runs only the main cases of the long scenarios",
  kind: "quick",
};
const TAKING_OVER = "taking-over";

/** The skip reason for each phase, if the target's statements do not show that phase. */
const LACKS: Readonly<Record<string, Skip>> = {
  "before-claim": { skip: "no request writes its key to a store that Idemproof watches" },
  claimed: { skip: "no request writes to a store that Idemproof watches" },
  "before-effect": { skip: "no request writes anything before its effect", kind: "no-such-step" },
  "before-completion": { skip: "no request writes anything between its effect and its response", kind: "no-such-step" },
  "before-commit": { skip: "no request commits a transaction in a database that Idemproof watches" },
  committed: { skip: "no request writes to a store that Idemproof watches" },
  replaying: { skip: "no replay reads a store that Idemproof watches" },
};
const OF_CALLS = ["intent-recorded", "downstream-called", "outcome-recorded"];

/** Why no fault can be placed at any of these phases. */
export function noPlaceAt(context: PlanContext, phases: readonly string[]): Skip {
  const { endpoints, seesStatements, unrecognisedWrite, isCoreOnly } = context;
  if (phases.every((phase) => OF_CALLS.includes(phase)) && !endpoints.some(({ isDownstream }) => isDownstream))
    return noCalls(context);
  // Handle the takeover phase first. A quick run does not look for it, and an unrecognised write of a first request
  // cannot hide it.
  if (seesStatements && phases.every((phase) => phase === TAKING_OVER))
    return isCoreOnly ? NOT_IN_CORE : { skip: "no request was seen to take a key over", kind: "no-such-step" };
  const [lack] = phases.flatMap((phase) => LACKS[phase] ?? []);
  if (seesStatements && lack !== undefined)
    return unrecognisedWrite === undefined ? lack : unmatched(unrecognisedWrite, "failpoints");
  return {
    skip: `no operation has a failpoint ${phases.join(" or ")} (operations.<name>.failpoints in the target file)`,
    kind: "no-failpoints",
  };
}

/** Explains why faults at outgoing calls are skipped. The service may still make calls that no mock sees. */
export function noCalls({ hasDependencies }: PlanContext): Skip {
  return hasDependencies
    ? {
        skip:
          "the first requests showed no call at which a fault can be placed. It must write, and come before the " +
          "response or contain ${operation}",
      }
    : { skip: "the target file names no dependency (dependencies)", kind: "no-calls" };
}

/** Returns the skip reason for when no request can be made to fail between claiming its key and writing its effect. */
export function noFailure({ seesStatements, unrecognisedWrite, endpoints }: PlanContext): Skip {
  if (seesStatements && unrecognisedWrite !== undefined) return unmatched(unrecognisedWrite, "fails");
  return seesStatements && endpoints.some(({ phases }) => phases.includes("claimed"))
    ? {
        skip: "a request that fails leaves no claim behind, since its claim and its effect are one transaction",
        kind: "no-such-step",
      }
    : { skip: "the target file names no way to make a handler fail (operations.<name>.fails)", kind: "no-fails" };
}

function unmatched(write: string, key: "fails" | "failpoints"): Skip {
  return {
    skip: `no recognised statement marks the place for this fault: ${write} cannot be matched to its request (operations.<name>.${key})`,
    kind: `no-${key}`,
  };
}

/** Returns each pair of an endpoint and one of these phases that the endpoint reaches. */
export function everyPlaceAt({ endpoints }: PlanContext, phases: readonly string[]): readonly Place[] {
  return phases.flatMap((phase) =>
    endpoints.filter((endpoint) => endpoint.phases.includes(phase)).map((endpoint) => ({ endpoint, phase })),
  );
}

/** Like `everyPlaceAt`, but keeps only the first of several endpoints with identical phases. */
export function placesAt({ endpoints }: PlanContext, phases: readonly string[]): readonly Place[] {
  return phases.flatMap((phase) => {
    const byPhases = new Map<string, Place>();
    for (const endpoint of endpoints) {
      const all = endpoint.phases.join(" ");
      if (endpoint.phases.includes(phase) && !byPhases.has(all)) byPhases.set(all, { endpoint, phase });
    }
    return [...byPhases.values()];
  });
}
