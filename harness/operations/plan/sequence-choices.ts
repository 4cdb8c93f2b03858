/** The requests and faults that generated sequences can use at one operation of a target. */
import { hasLongLease, LEASE_MS_MAX } from "../../model/run/retry-policy.ts";
import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";
import { CALL_FAULTS, type SequenceFault, type SequenceRequest } from "../../model/run/sequence.ts";
import type { StatementFault } from "../../model/run/statement-fault.ts";
import { placesFor } from "./at-statements.ts";
import { times } from "./attempts.ts";
import { refusedByProxy, usesTriggers } from "./refused-in-turn.ts";

/** Faults of one kind. */
export type Family = readonly SequenceFault[];

/** The phases before and after the actual work. A request that stops there leaves its key unchanged or completed. */
const OUTSIDE_WORK = ["before-claim", "taking-over", "committed", "replaying"];
/** The delays after which to interrupt a request whose duration is unknown. */
const MOMENTS_MS = [2, 5, 15, 40];
/** Sequences refuse only this many of a request's first writes. The `run` command covers the later ones. */
const WRITES_MAX = 5;

/**
 * The request variants that the contract distinguishes from the default request. Listing one twice doubles its
 * probability.
 */
export function variantsOf({ callers, contract }: PlanContext, endpoint: Endpoint): SequenceRequest["variant"][] {
  const comparesPayloads = endpoint.fields.length > 0 && contract.fingerprint !== "none";
  const separatesCallers = callers.length > 1 && !contract.scope.caller.includes("shared");
  return [
    ...(comparesPayloads ? (["other-payload", "other-payload"] as const) : []),
    ...(separatesCallers ? (["other-caller", "other-caller"] as const) : []),
    ...(endpoint.hasInvalid ? (["invalid"] as const) : []),
  ];
}

/** Faults that affect only their own key. */
export function ownFaults({ contract, hasProcessor }: PlanContext, endpoint: Endpoint): readonly Family[] {
  const hasPhases = endpoint.phases.length > 0;
  const hasClient = endpoint.delivery !== "queue";
  // Omit `decline` for a dependency: a sequence waits for a final response, which many services never give after a
  // decline. Omit throttling for `${processor}`, whose API has no rate limit.
  const behaviours = CALL_FAULTS.filter(
    (one) => one !== (endpoint.usualCall === undefined ? "throttle-before" : "decline"),
  );
  const calls: Family = behaviours.map((behaviour) => ({ kind: "call", behaviour }));
  const families: Family[] = [
    ...atPhases(endpoint, "fail", "fail", "fail", "slow"),
    ...(hasLongLease(contract) ? [] : atPhases(endpoint, "die", "die", "die", "die-late", "stall", "stall")),
    ...(hasClient ? atPhases(endpoint, "disconnect") : []),
    ...(hasProcessor && endpoint.isDownstream ? [calls, calls, calls] : []),
    hasClient && !hasPhases ? momentsOf(endpoint).map((ms) => ({ kind: "abort-after", ms })) : [],
    endpoint.canFail && !hasPhases ? [{ kind: "handler-fails" }] : [],
  ];
  return families.filter((family) => family.length > 0);
}

/** Returns the faults that would also affect concurrent sequences, such as a killed replica. */
export function sharedFaults(context: PlanContext, endpoint: Endpoint): readonly Family[] {
  const { canKill, links } = context;
  const atStatements = (fault: StatementFault, places = placesFor(endpoint, fault)): Family =>
    places.map(({ number }) => ({ kind: "at-statement", fault, number }));
  const families: Family[] = [
    ...(canKill ? atPhases(endpoint, "kill", "kill") : []),
    canKill && endpoint.phases.length === 0 ? momentsOf(endpoint).map((ms) => ({ kind: "kill-after", ms })) : [],
    context.hasDatabase && usesTriggers(context, endpoint) && !endpoint.writesNothing
      ? times(WRITES_MAX, (number) => ({ kind: "refuse-write", number }))
      : [],
    links.client === "there" && endpoint.delivery !== "queue" ? [{ kind: "lose-response" }] : [],
    atStatements("write-refused", refusedByProxy(context, endpoint)),
    [...atStatements("deadlock"), ...atStatements("serialization-failure")],
    atStatements("reply-lost"),
  ];
  return families.filter((family) => family.length > 0);
}

/** Lists what fuzzing cannot cover for this target, with the setting that would enable it. */
export function leftOutOf({
  canKill,
  canCrashDatabase,
  canRestartStore,
  contract,
  endpoints,
  links,
}: PlanContext): readonly string[] {
  const unseen = endpoints.filter(({ phases }) => phases.length === 0).map(({ name }) => name);
  return [
    ...(canKill ? [] : ["kills and restarts (start)"]),
    ...(unseen.length > 0 ? [`faults at the statements of ${unseen.join(", ")} (name its store in start.env)`] : []),
    ...(unseen.length > 0 && links.client !== "there" ? ["lost responses"] : []),
    ...(canCrashDatabase || canRestartStore ? ["crashes and evictions of stores (`idemproof run` has them)"] : []),
    ...(hasLongLease(contract) ? [`ends of leases (contract.leaseMs of at most ${LEASE_MS_MAX})`] : []),
  ];
}

/** Phases in the middle of the work get triple weight, because an unfinished key gives later steps more to test. */
function atPhases({ phases }: Endpoint, ...kinds: Extract<SequenceFault, { phase: string }>["kind"][]): Family[] {
  const weighted = phases
    .filter((phase) => phase !== "reconciling")
    .flatMap((phase) => times(OUTSIDE_WORK.includes(phase) ? 1 : 3, () => phase));
  return kinds.map((kind) => weighted.map((phase) => ({ kind, phase })));
}

function momentsOf({ slowMs }: Endpoint): readonly number[] {
  return slowMs === null ? MOMENTS_MS : [Math.ceil(slowMs / 2), slowMs];
}
