/**
 * Decides how many environments a run starts, and names them. Their number affects only the duration of the run, not
 * its checks.
 */

import type { StageName } from "../../model/run/event.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { hasTrials } from "../../model/target/related.ts";
import type { Target } from "../../model/target/target.ts";
import { speaksOfWork } from "../../model/target/target-work.ts";
import { type Backends, serversIn } from "../../service/backend.ts";
import { usesGivenBroker } from "../../service/broker/rabbitmq.ts";
import type { RunSize } from "./plan-context.ts";

/** More environments can wait for more leases in parallel. A quick run uses fewer, because each takes time to start. */
const FAULTY_ENVIRONMENTS_MAX = { usual: 3, quick: 2 };
/** How many spare environments a full run gets. Quick runs get one, as do runs with jobs, which may start slowly. */
const SPARES_MAX = 2;
/**
 * The run gets spare environments only if its first replica starts within this time. Otherwise they cost more time than
 * they save. The limit is higher for longer runs, and for runs with jobs, whose faults mostly wait.
 */
const CHEAP_START_MS = { quick: 2_000, usual: 4_000, withJobs: 8_000 };

/** What one scenario, or the journeys, need from their environment. */
export type EnvironmentNeeds = Pick<Scenario, "faulty" | "usesLinks" | "usesStoreProxy">;

interface EnvironmentNames {
  readonly names: readonly StageName[];
  /** Extra environments, which start only if the run's first replica was ready within `withinMs`. */
  readonly spare?: { readonly names: readonly StageName[]; readonly withinMs: number };
}

export function environmentNames(
  target: Target,
  scenarios: readonly EnvironmentNeeds[],
  size: RunSize,
  backends?: Partial<Backends>,
): EnvironmentNames {
  const { file } = target;
  const most = faultyEnvironmentsMax(target, size);
  const names = stageNames(target, scenarios, most);
  const hasJobs = speaksOfWork(file);
  const extra = size.takesTurns || hasJobs ? 1 : SPARES_MAX;
  const spares = stageNames(target, scenarios, most + extra).slice(names.length);
  // Most scenarios that wait for a lease need two replicas. A user-provided server is ruled out, because its
  // connections are limited.
  const isUseful = most > 1 && (file.start?.replicas ?? 0) > 1 && startsOnItsOwn(target, backends);
  if (spares.length === 0 || !isUseful) return { names };
  const withinMs = CHEAP_START_MS[hasJobs ? "withJobs" : size.takesTurns ? "quick" : "usual"];
  return { names, spare: { names: spares, withinMs } };
}

/** Whether environments start independently: they share no user-provided server, and there is no `prepare` command. */
export function startsOnItsOwn({ file: { start } }: Target, backends: Partial<Backends> = {}): boolean {
  return start !== undefined && start.prepare === undefined && serversIn(backends).every(({ kind }) => kind !== "url");
}

function faultyEnvironmentsMax({ file }: Target, { takesTurns, interleavings }: RunSize): number {
  // `prepare` commands run one at a time, so a second environment can cost more time than it saves.
  if (interleavings?.isWhole || (takesTurns && file.start?.prepare !== undefined)) return 1;
  return FAULTY_ENVIRONMENTS_MAX[takesTurns ? "quick" : "usual"];
}

function stageNames(target: Target, scenarios: readonly EnvironmentNeeds[], faultyMax: number): readonly StageName[] {
  // Use one environment. On a shared broker, two would consume each other's messages. A group of related requests must
  // not overlap with other requests.
  if (usesGivenBroker(target.file) || hasTrials(target)) return ["faulty-1"];
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  // All scenarios with network faults run in one environment, so they count as one.
  const useful = Math.min(faulty.length, faulty.filter(({ usesLinks }) => !usesLinks).length + 1);
  // A target that Idemproof does not start has only one instance. Faults can affect only its client connections.
  const length = Math.min(useful, target.file.start === undefined ? 1 : faultyMax);
  const names = Array.from({ length }, (_, index) => `faulty-${index + 1}` as const);
  return length === 0 || faulty.length < scenarios.length ? ["calm", ...names] : names;
}
