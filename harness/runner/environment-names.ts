/** Which environments a run has. Their number changes how long a run takes, and never what it checks. */
import { type Backends, serversIn } from "../environment/backend.ts";
import { usesGivenBroker } from "../environment/broker/rabbitmq.ts";
import type { StageName } from "../model/run/event.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { Target } from "../model/target/target.ts";
import { speaksOfWork } from "../model/target/target-work.ts";
import type { RunSize } from "./plan-context.ts";

/**
 * More environments wait for leases at the same time. But each must be started, which a short run has less time for.
 */
const FAULTY_ENVIRONMENTS_MAX = { usual: 3, quick: 2 };
/**
 * A service whose first replica is ready within this time gets one more. For others, and on a busy machine, it costs
 * more than it saves. Faults in jobs mostly wait, so they are worth a longer start.
 */
const CHEAP_START_MS = { usual: 2_000, withJobs: 8_000 };

interface EnvironmentNames {
  readonly names: readonly StageName[];
  /** It starts only if the first replica of the run was ready in time. */
  readonly spare?: { readonly name: StageName; readonly withinMs: number };
}

export function environmentNames(
  target: Target,
  scenarios: readonly Scenario[],
  size: RunSize,
  backends?: Partial<Backends>,
): EnvironmentNames {
  const { file } = target;
  const most = faultyEnvironmentsMax(target, size);
  const names = stageNames(target, scenarios, most);
  const name = stageNames(target, scenarios, most + 1)[names.length];
  // Most waits for a lease need two replicas. A server of the user's has a limited number of connections.
  const isUseful = most > 1 && (file.start?.replicas ?? 0) > 1 && startsOnItsOwn(target, backends);
  if (name === undefined || !isUseful) return { names };
  return { names, spare: { name, withinMs: CHEAP_START_MS[speaksOfWork(file) ? "withJobs" : "usual"] } };
}

/** The start of one environment touches no other: they share no server of the user's, and no `prepare`. */
export function startsOnItsOwn({ file: { start } }: Target, backends: Partial<Backends> = {}): boolean {
  return start !== undefined && start.prepare === undefined && serversIn(backends).every(({ kind }) => kind !== "url");
}

function faultyEnvironmentsMax({ file }: Target, { takesTurns, interleavings }: RunSize): number {
  // Environments are prepared one after the other, which can take longer than the waits that a second one saves.
  if (interleavings?.isWhole || (takesTurns && file.start?.prepare !== undefined)) return 1;
  return FAULTY_ENVIRONMENTS_MAX[takesTurns ? "quick" : "usual"];
}

function stageNames(target: Target, scenarios: readonly Scenario[], faultyMax: number): readonly StageName[] {
  // Two environments would take each other's messages. A group needs the only requests in flight to be its own.
  if (usesGivenBroker(target.file) || target.isRelated) return ["faulty-1"];
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  // One environment runs all scenarios with links.
  const useful = Math.min(faulty.length, faulty.filter(({ usesLinks }) => !usesLinks).length + 1);
  // A target that Idemproof does not start exists once, and only the links of its clients can get faults.
  const length = Math.min(useful, target.file.start === undefined ? 1 : faultyMax);
  const names = Array.from({ length }, (_, index) => `faulty-${index + 1}` as const);
  return length === 0 || faulty.length < scenarios.length ? ["calm", ...names] : names;
}
