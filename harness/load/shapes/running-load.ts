/** A load whose target is ready: all that its steps need. */

import type { Random } from "../../core/random.ts";
import type { CallCuts } from "../../environment/dependencies/call-cuts.ts";
import type { Aim } from "../aimed-faults.ts";
import type { Deadline } from "../deadline.ts";
import type { FaultId } from "../fault-list.ts";
import type { StepTally } from "../figures/step-tally.ts";
import type { LoadPlan } from "../load-plan.ts";
import type { Disruption } from "../report/load-report.ts";
import type { Sender } from "../sender/sender.ts";
import type { Clients } from "../traffic/clients.ts";
import type { Sent, TrafficParts } from "../traffic/operation.ts";
import type { Replicas, Transport } from "../traffic/transport.ts";

export interface LoadClients extends Pick<Clients, "start" | "settled" | "finish" | "unfinished" | "abandonedAt"> {
  /** `latencyMs`: of one request, if it has sent several. */
  sendPlain(
    transport: Transport,
    replica: number,
  ): Promise<Sent & { readonly marker: string; readonly latencyMs?: number }>;
  /** For operations with several requests: how long one takes at the idle service. */
  readonly usualMs?: number;
  /** For operations with several requests: as `start`, but it resolves after the last one. */
  play?(step: StepTally, transport: Transport): Promise<void>;
}

/** A load of single operations. */
export type RunningLoad = TrafficParts & { readonly clients: Clients } & PacedLoad;

/** What loads of operations and of journeys share. */
export interface PacedLoad extends Pick<TrafficParts, "stage" | "meter" | "remote"> {
  readonly plan: LoadPlan;
  readonly clients: LoadClients;
  readonly measured: Pick<TrafficParts["measured"], "target" | "baseline">;
  /** Left out if it writes no history. */
  readonly windows?: TrafficParts["windows"];
  /** Undefined without dependencies. */
  readonly cuts: (Pick<CallCuts, "arm"> & { release(): unknown }) | undefined;
  readonly random: Random;
  /** Through Toxiproxy, if faults need that. */
  readonly replicas: Replicas;
  /** Those that take requests without a key. */
  readonly baselineReplicas: Replicas;
  readonly sender: Sender;
  readonly transport: Transport;
  /** Goes past Toxiproxy, and has a long timeout. */
  readonly patientTransport: Transport;
  readonly faults: readonly FaultId[];
  readonly disruptions: Disruption[];
  /** The faults whose turn has come, also those that had no effect. */
  readonly triedFaults: Set<FaultId>;
  /** The turns of those among `faults` that are aimed. */
  readonly aims: readonly Aim[];
  /** Each target is the id of a fault and what it has hit. `failure`: why no write could be refused. */
  readonly hits: { readonly targets: Set<string>; failure: string | null };
  readonly deadline: Deadline;
  /** Starts the deadline. Call it when the last operation has begun, before any wait. */
  endTraffic(): void;
  /** A search calls it when the service is idle. */
  beforeOverload?(): Promise<void>;
  /** The load is to end. */
  readonly signal: AbortSignal;
}

/** No further operation may start. */
export function isTrafficOver({ signal, remote }: PacedLoad): boolean {
  return signal.aborted || remote?.over.aborted === true;
}
