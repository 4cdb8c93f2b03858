/**
 * Defines the faults that can be injected at a phase of a request, with their prerequisites. Each is one cell of the
 * fault grid.
 */
import type {
  DatabaseFault,
  FaultStep,
  LinkName,
  NetworkFault,
  Placement,
  ProcessorBehaviour,
} from "../../model/run/fault.ts";
import type { Endpoint, PlanContext } from "../../model/run/scenario.ts";

export interface Cell {
  readonly name: string;
  /**
   * How the fault can be combined with others:
   * - `alone`: it affects other operations, so it ends before the next fault is injected.
   * - `held`: it outlasts the lease, while the other replica continues.
   * - `own`: it affects only its own operation.
   */
  readonly kind: "alone" | "held" | "own";
  /** Whether the fault kills the process. One injection then covers all operations that are at the phase. */
  readonly isLethal?: boolean;
  /**
   * Which operation is sent again after its success. Default: see `groupSteps`.
   * - `twin`: a second operation with the same fault, which must hold nothing that the first needs.
   * - `own`: the operation itself, so another cell must test for a lost effect.
   */
  readonly continues?: "twin" | "own";
  /** Restricts the fault to these phases. Default: all phases that the scenario names. */
  readonly phases?: readonly string[];
  isPossible(context: PlanContext, endpoint: Endpoint, phase: string): boolean;
  step(at: Placement, leaseMs: number): FaultStep;
}

/** How long after its lease expires a delayed request resumes. */
const BEYOND_LEASE_MS = 300;

export const killed: Cell = {
  name: "the replica is killed",
  kind: "alone",
  isLethal: true,
  isPossible: ({ canKill }) => canKill,
  step: (at) => ({ fault: "kill-replica", at }),
};

const frozen: Cell = {
  name: "the replica is frozen beyond the lease",
  kind: "held",
  isPossible: ({ canPause, replicas }) => canPause && replicas > 1,
  step: (at) => ({ fault: "pause-replica", at }),
};

const delayed: Cell = {
  name: "the handler is delayed beyond the lease",
  kind: "own",
  // Keep sending, because only a later attempt shows what the resumed handler did. `hanging` covers the client that
  // stops.
  continues: "own",
  isPossible: () => true,
  step: (at, leaseMs) => ({ fault: "delay", ms: leaseMs + BEYOND_LEASE_MS, at }),
};

export const failing: Cell = {
  name: "the handler fails",
  kind: "own",
  continues: "twin",
  isPossible: () => true,
  step: (at) => ({ fault: "throw", at }),
};

const hanging: Cell = {
  name: "the handler never ends",
  kind: "own",
  isPossible: () => true,
  step: (at) => ({ fault: "hang", at }),
};

function databaseCell(fault: DatabaseFault, name: string): Cell {
  return { name, kind: "alone", isPossible: ({ hasDatabase }) => hasDatabase, step: (at) => ({ fault, at }) };
}

/** Whether the endpoint writes to the database, which raises these errors only at a write or its commit. */
function isWriting({ hasDatabase }: PlanContext, { writesNothing }: Endpoint): boolean {
  return hasDatabase && !writesNothing;
}

function statementErrorCell(fault: DatabaseFault, name: string): Cell {
  return {
    ...databaseCell(fault, name),
    isPossible: (context, endpoint, phase) =>
      isWriting(context, endpoint) && !isAfterDatabase(context, endpoint, phase),
  };
}

/**
 * Whether the phase follows the request's last commit, so that no database statement is left to fail. The request may
 * still write to Redis.
 */
function isAfterDatabase({ seesStatements }: PlanContext, { phases }: Endpoint, phase: string): boolean {
  const commit = phases.indexOf("before-commit");
  return seesStatements && commit >= 0 && phases.indexOf(phase) > commit;
}

const sessionsEnded = databaseCell("sessions-ended", "the database ends its sessions");
const databaseCrashed: Cell = {
  ...databaseCell("database-crash", "the database crashes and recovers"),
  isPossible: ({ canCrashDatabase }) => canCrashDatabase,
};

/** Errors with which the database refuses the next statement or the commit. The connection stays open. */
export const databaseErrorCells: readonly Cell[] = [
  {
    ...databaseCell("serialization-failure", "the transaction cannot be serialized"),
    isPossible: isWriting,
    phases: ["before-commit", "intent-recorded"],
  },
  {
    ...statementErrorCell("deadlock", "the database ends the transaction because of a deadlock"),
    phases: ["before-completion", "claimed"],
  },
  {
    ...statementErrorCell("statement-timeout", "the statement takes too long"),
    phases: ["claimed", "before-completion"],
  },
];

/** Faults that need no network proxy between the parts of the environment. */
export const localCells: readonly Cell[] = [killed, frozen, delayed, failing, hanging, sessionsEnded, databaseCrashed];

function linkCell(link: LinkName, fault: NetworkFault, name: string): Cell {
  return {
    name,
    kind: "alone",
    isPossible: ({ links }, { isDownstream, usualCall }) =>
      links[link] === "there" && (link !== "processor" || (isDownstream && usualCall === undefined)),
    step: (at) => ({ fault, link, at }),
  };
}

export const responseLost = linkCell(
  "database",
  "reset-after-execution",
  "the statement is executed and its acknowledgement is lost",
);

/** Network faults between a replica and its database, injected right before a statement. */
export const databaseLinkCells: readonly Cell[] = [
  { ...linkCell("database", "undisturbed", "nothing happens to the link"), phases: ["before-claim"] },
  linkCell("database", "link-down", "the link goes down"),
  responseLost,
  linkCell("database", "reset-before-arrival", "the statement is lost"),
  { ...linkCell("database", "latency", "the responses come late"), phases: ["claimed"] },
];

/** Network faults between a replica and the payment processor, injected right before a call. */
export const processorLinkCells: readonly Cell[] = [
  linkCell("processor", "undisturbed", "nothing happens to the link"),
  linkCell("processor", "link-down", "the link goes down"),
  linkCell("processor", "reset-after-execution", "the charge is made and its response is lost"),
  linkCell("processor", "reset-before-arrival", "the call is lost"),
  linkCell("processor", "truncated-answer", "the response is cut short"),
  linkCell("processor", "black-hole-answer", "the charge is made and the response never comes"),
  linkCell("processor", "latency", "the response comes late"),
];

function processorCell(name: string, ...behaviours: readonly ProcessorBehaviour[]): Cell {
  return {
    name,
    kind: "own",
    isPossible: ({ hasProcessor }, { isDownstream }) => hasProcessor && isDownstream,
    step: ({ operation }) => ({ fault: "processor", operation, behaviours }),
  };
}

/**
 * This delay is longer than a target waits for its processor, and shorter than a client waits for its final response.
 */
const LATE_MS = 900;

/** Faults in the payment processor itself, such as a decline, an error, or no response. */
export const processorCells: readonly Cell[] = [
  {
    ...processorCell("the processor declines", { do: "decline" }),
    // Only for the test processor, because these clients wait for a final response. The scenario `declined-charge`
    // covers other dependencies without that wait.
    isPossible: ({ hasProcessor }, { isDownstream, usualCall }) =>
      hasProcessor && isDownstream && usualCall === undefined,
  },
  { ...processorCell("the call fails before its effect", { do: "fail-before" }), continues: "twin" },
  { ...processorCell("the call fails after its effect", { do: "fail-after" }), continues: "twin" },
  processorCell("the call has no effect and no response", { do: "stall-before" }),
  processorCell("the call takes effect and gets no response", { do: "stall-after" }),
  processorCell("the call takes effect much later", { do: "late", ms: LATE_MS }),
  processorCell("the call fails twice", { do: "fail-before" }, { do: "fail-after" }),
];
