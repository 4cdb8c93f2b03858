/** The cells of the fault grid: which faults can be injected at a phase, how each is run, and what it needs. */
import type {
  DatabaseFault,
  FaultStep,
  LinkName,
  NetworkFault,
  Placement,
  ProcessorBehaviour,
} from "../model/run/fault.ts";
import type { Endpoint, PlanContext } from "../model/run/scenario.ts";

export interface Cell {
  readonly name: string;
  /**
   * - `alone`: it affects other operations, so it is healed before the next fault is injected.
   * - `held`: it lasts longer than the lease, and the other replica continues meanwhile.
   * - `own`: it affects only its own operation.
   */
  readonly kind: "alone" | "held" | "own";
  /** It ends the process, and with it every operation that is at the phase: one injection is enough for all of them. */
  readonly isLethal?: boolean;
  /**
   * Which operation gets attempts after its success. `twin`: a second one with the same fault, which must hold nothing
   * that the first one needs. `own`: the only one, so another cell must test for a loss. Default: see `groupSteps`.
   */
  readonly continues?: "twin" | "own";
  /** Injects it only at these phases, if that is enough. Default: at all phases that a scenario names. */
  readonly phases?: readonly string[];
  isPossible(context: PlanContext, endpoint: Endpoint, phase: string): boolean;
  step(at: Placement, leaseMs: number): FaultStep;
}

/** A holder that is delayed continues this long after its lease has expired. */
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
  // Only a later attempt shows what the handler did when it resumed. With `hanging`, the client stops.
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

/** The database raises these errors at a write, or at its commit. */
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
 * After its last commit a request sends nothing to the database that a fault could hit. It may still write to Redis.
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

/** What can happen to the link between a replica and its database when the replica is about to send a statement. */
export const databaseLinkCells: readonly Cell[] = [
  { ...linkCell("database", "undisturbed", "nothing happens to the link"), phases: ["before-claim"] },
  linkCell("database", "link-down", "the link goes down"),
  responseLost,
  linkCell("database", "reset-before-arrival", "the statement is lost"),
  { ...linkCell("database", "latency", "the responses come late"), phases: ["claimed"] },
];

/** What can happen to the link between a replica and the processor when the replica is about to call. */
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

/** Longer than a target waits for its processor, and shorter than a client waits for its final response. */
const LATE_MS = 900;

/** What the processor itself can do with a call. */
export const processorCells: readonly Cell[] = [
  {
    ...processorCell("the processor declines", { do: "decline" }),
    // These clients wait for a final response. `declined-charge` declines the call to a dependency without that.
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
