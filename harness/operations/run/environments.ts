/**
 * Starts the environments of a run side by side. The first one gets a head start, because the calibration needs only that
 * one and mostly waits. The others start their replicas in that time.
 */

import { join } from "node:path";
import type { StageName } from "../../model/run/event.ts";
import type { Progress } from "../../model/run/progress.ts";
import { hasTrials } from "../../model/target/related.ts";
import { newCallsOf, type Target } from "../../model/target/target.ts";
import type { Backends } from "../../service/backend.ts";
import { usesGivenBroker } from "../../service/broker/rabbitmq.ts";
import { SharedRabbitmq } from "../../service/broker/shared-rabbitmq.ts";
import { ClusterTemplate } from "../../service/databases/cluster-template.ts";
import { Environment } from "../../service/environment.ts";
import type { EnvironmentOptions } from "../../service/environment-options.ts";
import { failingTogether } from "../../service/start/failing-together.ts";
import { Preparation } from "../../service/start/preparation.ts";
import { STORES, sqliteControls, sqliteControlsBelow } from "../../service/stores/list.ts";
import { needsStatements } from "./calibration/learn-statements.ts";
import { type EnvironmentNeeds, environmentNames, startsOnItsOwn } from "./environment-names.ts";
import { LINKED_STAGE } from "./faulty-queue.ts";
import { HeadStart, type StartTurn } from "./head-start.ts";
import { limitedEnvironment, type OpenEnvironment } from "./limited-environment.ts";
import type { RunSize } from "./plan-context.ts";

export interface EnvironmentsOptions {
  readonly size: RunSize;
  /** Where the servers of the environments come from. */
  readonly backends?: Partial<Backends>;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
  /** In a worker process: what the main process has installed and migrated. */
  readonly preparation?: Preparation;
  /** Options for `init`, which does not know yet whether the service starts correctly. */
  readonly firstStart?: Pick<
    EnvironmentOptions,
    "takesAnyResponse" | "beforeData" | "triedVariables" | "endsAtOtherPort"
  >;
}

type Opened = readonly [StageName, OpenEnvironment];

export interface Environments extends AsyncDisposable {
  readonly first: Opened;
  /** Resolves when all other environments have started, and rejects with the first failure. */
  readonly others: Promise<readonly Opened[]>;
  /** This signal is aborted as soon as any environment fails to start. */
  readonly failed: AbortSignal;
  readonly preparation: Preparation;
  /** Starts another environment, which the caller must stop. Absent if environments would share a resource. */
  readonly openAnother?: (target: Target, signal: AbortSignal) => Promise<Opened>;
}

/** Starts the environments, and resolves as soon as the first one can be used for the calibration. */
export async function openEnvironments(
  target: Target,
  scenarios: readonly EnvironmentNeeds[],
  secrets: readonly string[],
  options: EnvironmentsOptions,
): Promise<Environments> {
  const { directory, backends, size, signal: interrupted, progress, firstStart } = options;
  const { preparation = new Preparation() } = options;
  // Signals the end of the run, because Toxiproxy may still be being fetched then.
  const over = new AbortController();
  const abandoned = new AbortController();
  const { signal, orFail } = failingTogether(AbortSignal.any([interrupted, abandoned.signal]));
  const shared = {
    ...backends,
    template: new ClusterTemplate(),
    preparation,
    rabbitmq: new SharedRabbitmq(),
    logs: join(directory, "logs"),
    secrets,
    signal,
    over: over.signal,
    stores: STORES,
    sqliteControls,
    sqliteControlsBelow,
    onStep: progress.step,
    showsChanges: target.file.tables?.watch !== false,
    hasLineHook: target.file.journeys !== undefined,
    newCalls: newCallsOf(target),
    linksOnlyClients: target.file.journeys !== undefined,
  };
  const { usesLinks, needsProxy, usesStoreProxy } = proxiesOf(target, scenarios);
  const opening: Promise<Opened>[] = [];
  const open = (stage: StageName, turn?: StartTurn): void => {
    if (signal.aborted) return;
    const environment = Environment.open(target, {
      ...shared,
      ...turn,
      ...firstStart,
      hasCoverage: target.since !== undefined,
      stage,
      usesLinks: usesLinks && stage === LINKED_STAGE,
      // The fault-free (`calm`) environment gets the store proxy only if needed, because the proxy slows it down.
      usesStoreProxy: stage === "calm" ? needsProxy : usesStoreProxy,
    });
    const limited = environment.then((one) => (target.file.journeys ? one : limitedEnvironment(one, target, signal)));
    const opened = orFail(limited).then((one): Opened => [stage, one]);
    // The error is reported through `others` or `first`.
    opened.catch(() => undefined);
    opening.push(opened);
  };
  const { names, spare } = environmentNames(target, scenarios, size, backends);
  const overlaps = startsOnItsOwn(target, backends) && target.file.start?.compose === undefined;
  const began = performance.now();
  const [firstName = "calm", ...otherNames] = names;
  const headStart = new HeadStart();
  open(firstName, headStart.first);
  const [first = Promise.reject(signal.reason)] = opening;
  first.then(headStart.end, headStart.end);
  const turnOf = (index: number) => (overlaps ? headStart.turnOf(index) : undefined);
  let isStarting = true;
  const openOthers = async (): Promise<readonly Opened[]> => {
    for (const [index, stage] of otherNames.entries()) {
      // Wait for the earlier environments, because two `prepare` commands must not run at the same time.
      if (target.file.start?.prepare !== undefined) await Promise.allSettled(opening);
      open(stage, turnOf(index));
    }
    if (spare !== undefined) {
      await headStart.untilFirstReplica();
      if (performance.now() - began < spare.withinMs)
        for (const name of spare.names) open(name, turnOf(otherNames.length));
    }
    await Promise.allSettled(opening);
    isStarting = false;
    signal.throwIfAborted();
    return Promise.all(opening.slice(1));
  };
  const others = openOthers();
  const settled = others.catch(() => undefined);
  const dispose = async (): Promise<void> => {
    over.abort();
    if (isStarting) abandoned.abort();
    await settled;
    const all = await Promise.allSettled(opening);
    await Promise.all(all.map((one) => one.status === "fulfilled" && one.value[1][Symbol.asyncDispose]()));
  };
  let count = names.length;
  const openAnother = async (described: Target, own: AbortSignal): Promise<Opened> => {
    count += 1;
    const stage = `faulty-${count}` as const;
    return [
      stage,
      await Environment.open(described, {
        ...shared,
        signal: own,
        onStep() {},
        stage,
        usesLinks: false,
        usesStoreProxy,
      }),
    ];
  };
  const further = overlaps && !usesGivenBroker(target.file) && { openAnother };
  try {
    if (!overlaps) await others;
    return { first: await first, others, failed: signal, preparation, ...further, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

/** The proxies that at least one environment needs. With `needsProxy`, every environment gets the store proxy. */
export function proxiesOf(target: Target, scenarios: readonly EnvironmentNeeds[]) {
  const apart = scenarios.filter(({ faulty }) => faulty);
  const needsProxy = hasTrials(target) || Object.values(target.file.operations).some(needsStatements);
  const usesStoreProxy = needsProxy || apart.some((scenario) => scenario.usesStoreProxy);
  return { usesLinks: apart.some((scenario) => scenario.usesLinks), needsProxy, usesStoreProxy };
}
