import { join } from "node:path";
import type { Backends } from "../environment/backend.ts";
import { usesGivenBroker } from "../environment/broker/rabbitmq.ts";
import { SharedRabbitmq } from "../environment/broker/shared-rabbitmq.ts";
import { ClusterTemplate } from "../environment/cluster-template.ts";
import { Environment } from "../environment/environment.ts";
import { failingTogether } from "../environment/failing-together.ts";
import { Preparation } from "../environment/preparation.ts";
import type { StageName } from "../model/run/event.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { Target } from "../model/target/target.ts";
import { webhooksOf } from "../model/target/target-dependencies.ts";
import { runsGroups } from "../plan/related.ts";
import { STORES, sqliteControls } from "../stores/list.ts";
import { needsStatements } from "./calibration/learn-statements.ts";
import { LINKED_STAGE } from "./faulty-queue.ts";
import type { RunSize } from "./plan-context.ts";
import type { Progress } from "./progress.ts";

export interface EnvironmentsOptions {
  readonly size: RunSize;
  /** Where Idemproof takes its parts from. */
  readonly backends?: Partial<Backends>;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
  /** No scenario holds a statement, so the run need not learn how: that refuses statements of the target. */
  readonly isPlain?: boolean;
}

/**
 * More environments wait for leases at the same time. But each must be started, which a short run has less time for.
 */
const FAULTY_ENVIRONMENTS_MAX = { usual: 3, quick: 2 };
/** A service whose first replica is ready within this time gets one more. For others, and on a busy machine, it costs more than it saves. */
const CHEAP_START_MS = 3_000;

/** One for each environment, by the name of its stage. */
export class Environments implements AsyncDisposable {
  readonly byStage: ReadonlyMap<StageName, Environment>;
  readonly #over: AbortController;
  #end: Promise<unknown> | null = null;

  constructor(byStage: ReadonlyMap<StageName, Environment>, over: AbortController) {
    this.byStage = byStage;
    this.#over = over;
  }

  /** Can be called again, to wait for the end. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#over.abort();
    this.#end ??= Promise.all([...this.byStage.values()].map((environment) => environment[Symbol.asyncDispose]()));
    await this.#end;
  }
}

export async function openEnvironments(
  target: Target,
  scenarios: readonly Scenario[],
  secrets: readonly string[],
  { directory, backends, size, signal: interrupted, progress, isPlain }: EnvironmentsOptions,
): Promise<Environments> {
  // Toxiproxy may still be on its way when the run is over.
  const over = new AbortController();
  const { signal, orFail } = failingTogether(interrupted);
  let onFirstReplica = (): void => undefined;
  const firstReplica = new Promise<void>((resolve) => {
    onFirstReplica = resolve;
  });
  const shared = {
    ...backends,
    template: new ClusterTemplate(),
    preparation: new Preparation(),
    rabbitmq: new SharedRabbitmq(),
    logs: join(directory, "logs"),
    secrets,
    signal,
    over: over.signal,
    onStep: progress.step,
    onFirstReplica,
    showsChanges: target.file.tables?.watch !== false,
  };
  const { usesLinks, needsProxy, usesStoreProxy } = proxiesOf(target, scenarios, isPlain);
  const opening: Promise<readonly [StageName, Environment]>[] = [];
  const open = (stage: StageName): void => {
    if (signal.aborted) return;
    const environment = Environment.open(target, {
      ...shared,
      stores: STORES,
      sqliteControls,
      stage,
      usesLinks: usesLinks && stage === LINKED_STAGE,
      // The store proxy slows the fault-free environment, so it is there only if needed.
      usesStoreProxy: stage === "calm" ? needsProxy : usesStoreProxy,
    });
    opening.push(orFail(environment).then((opened) => [stage, opened]));
  };
  const began = performance.now();
  const most = faultyEnvironmentsMax(target, size);
  const names = stageNames(target, scenarios, most);
  for (const stage of names) {
    // What is to run once before the replicas may not run twice at once.
    if (target.file.start?.prepare !== undefined) await Promise.allSettled(opening);
    open(stage);
  }
  const spare = mayGetOneMore(target, most, backends)
    ? stageNames(target, scenarios, most + 1)[names.length]
    : undefined;
  if (spare !== undefined && opening.length > 0) {
    await Promise.race([firstReplica, ...opening]).catch(() => undefined);
    if (performance.now() - began < CHEAP_START_MS) open(spare);
  }
  const settled = await Promise.allSettled(opening);
  const environments = new Environments(
    new Map(settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []))),
    over,
  );
  if (!signal.aborted) return environments;
  await environments[Symbol.asyncDispose]();
  throw signal.reason;
}

/** Which proxies some environment gets. `needsProxy`: every one gets the store proxy. */
export function proxiesOf({ file, isRelated }: Target, scenarios: readonly Scenario[], isPlain = false) {
  const apart = scenarios.filter(({ faulty }) => faulty);
  const needsProxy = isRelated
    ? webhooksOf(file).length > 0 || scenarios.some((one) => runsGroups(one, ["same"]))
    : !isPlain && Object.values(file.operations).some(needsStatements);
  const usesStoreProxy = needsProxy || apart.some((scenario) => scenario.usesStoreProxy);
  return { usesLinks: apart.some((scenario) => scenario.usesLinks), needsProxy, usesStoreProxy };
}

function faultyEnvironmentsMax({ file }: Target, { takesTurns, interleavings }: RunSize): number {
  // Environments are prepared one after the other, which can take longer than the waits that a second one saves.
  if (interleavings?.isWhole || (takesTurns && file.start?.prepare !== undefined)) return 1;
  return FAULTY_ENVIRONMENTS_MAX[takesTurns ? "quick" : "usual"];
}

/** Most waits for a lease need two replicas. A server of the user's has a limited number of connections. */
function mayGetOneMore({ file: { start } }: Target, most: number, backends?: Partial<Backends>): boolean {
  const isOwn = Object.values(backends ?? {}).every(({ kind }) => kind !== "url");
  return most > 1 && isOwn && start !== undefined && start.replicas > 1 && start.prepare === undefined;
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
