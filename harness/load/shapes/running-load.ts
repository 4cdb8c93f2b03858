/** The state and helpers that the steps of a load use once its target is ready. */

import type { Random } from "../../core/random.ts";
import type { CallCuts } from "../../service/mocks/call-cuts.ts";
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

export interface LoadClients
  extends Pick<Clients, "start" | "settled" | "finish" | "unfinished" | "abandonedAt" | "held"> {
  /** If the operation has several requests, `latencyMs` is the latency of one. */
  sendPlain(
    transport: Transport,
    replica: number,
  ): Promise<Sent & { readonly marker: string; readonly latencyMs?: number }>;
  /** For operations with several requests: how long one operation takes on the idle service. */
  readonly usualMs?: number;
  /** For operations with several requests: like `start`, but resolves after the last request. */
  play?(step: StepTally, transport: Transport): Promise<void>;
}

/** A load of single operations. */
export type RunningLoad = TrafficParts & { readonly clients: Clients } & PacedLoad;

/** What loads of operations and of journeys share. */
export interface PacedLoad extends Pick<TrafficParts, "stage" | "meter" | "remote"> {
  readonly plan: LoadPlan;
  readonly clients: LoadClients;
  readonly measured: Pick<TrafficParts["measured"], "target" | "baseline">;
  /** Absent if the load writes no history. */
  readonly windows?: TrafficParts["windows"];
  /** Fails or pauses chosen outgoing calls at the mocks. Undefined if the target has no dependencies. */
  readonly cuts: (Pick<CallCuts, "arm"> & { release(): unknown }) | undefined;
  readonly random: Random;
  /** The replicas' addresses. They go through Toxiproxy if the faults need it. */
  readonly replicas: Replicas;
  /** The replicas that get the requests without a key. */
  readonly baselineReplicas: Replicas;
  readonly sender: Sender;
  readonly transport: Transport;
  /** Bypasses Toxiproxy, and has a long timeout. */
  readonly patientTransport: Transport;
  readonly faults: readonly FaultId[];
  readonly disruptions: Disruption[];
  /** The faults that were tried, including those that had no effect. */
  readonly triedFaults: Set<FaultId>;
  /** The scheduled entries of the faults that wait for a specific write or call. */
  readonly aims: readonly Aim[];
  /** Each entry of `targets` is a fault id followed by what it hit. `failure` says why no write could be refused. */
  readonly hits: { readonly targets: Set<string>; failure: string | null };
  readonly deadline: Deadline;
  /**
   * Starts the countdown of `deadline`. Call this right after the last operation has started, before waiting for
   * anything.
   */
  endTraffic(): void;
  /** A load test that tries several rates calls this after each rate, while the service is idle. */
  afterRate?(rate: number): Promise<void>;
  /** A search calls this before its overload step, while the service is idle. */
  beforeOverload?(): Promise<void>;
  /** Aborted when the load must end. */
  readonly signal: AbortSignal;
}

/** Whether the load must start no more operations. */
export function isTrafficOver({ signal, remote }: PacedLoad): boolean {
  return signal.aborted || remote?.over.aborted === true;
}
