import { join } from "node:path";
import type { Backends } from "../lab/backend.ts";
import { usesGivenBroker } from "../lab/broker/rabbitmq.ts";
import { SharedRabbitmq } from "../lab/broker/shared-rabbitmq.ts";
import { ClusterTemplate } from "../lab/cluster-template.ts";
import { failingTogether } from "../lab/failing-together.ts";
import { Lab } from "../lab/lab.ts";
import { Preparation } from "../lab/preparation.ts";
import type { StageName } from "../model/run/event.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { Target } from "../model/target/target.ts";
import { STORES, sqlitePowers } from "../stores/list.ts";
import { LINKED_STAGE } from "./faulty-queue.ts";
import { needsStatements } from "./learn-statements.ts";
import type { RunSize } from "./plan-context.ts";
import type { Progress } from "./progress.ts";

export interface CopiesOptions {
  readonly size: RunSize;
  /** Where the lab takes its parts from. */
  readonly backends?: Partial<Backends>;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

/** More copies wait for leases at the same time. But each must be started, which a short run has less time for. */
const FAULTY_COPIES_MAX = { usual: 3, quick: 2 };

/** One for each copy of the target, by the name of its stage. */
export class Labs implements AsyncDisposable {
  readonly byStage: ReadonlyMap<StageName, Lab>;
  readonly #over: AbortController;
  #end: Promise<unknown> | null = null;

  constructor(byStage: ReadonlyMap<StageName, Lab>, over: AbortController) {
    this.byStage = byStage;
    this.#over = over;
  }

  /** Can be called again, to wait for the end. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#over.abort();
    this.#end ??= Promise.all([...this.byStage.values()].map((lab) => lab[Symbol.asyncDispose]()));
    await this.#end;
  }
}

export async function openLabs(
  target: Target,
  scenarios: readonly Scenario[],
  secrets: readonly string[],
  { directory, backends, size, signal: interrupted, progress }: CopiesOptions,
): Promise<Labs> {
  // Toxiproxy may still be on its way when the run is over.
  const over = new AbortController();
  const { signal, orFail } = failingTogether(interrupted);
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
    showsChanges: target.file.tables?.watch !== false,
  };
  const apart = scenarios.filter(({ faulty }) => faulty);
  const usesLinks = apart.some((scenario) => scenario.usesLinks);
  const isGated = Object.values(target.file.operations).some(needsStatements);
  const usesGate = isGated || apart.some((scenario) => scenario.usesGate);
  const opening: Promise<readonly [StageName, Lab]>[] = [];
  for (const stage of stageNames(target, scenarios, size)) {
    // What is to run once before the replicas may not run twice at once.
    if (target.file.start?.prepare !== undefined) await Promise.allSettled(opening);
    if (signal.aborted) break;
    const lab = Lab.open(target, {
      ...shared,
      stores: STORES,
      sqlitePowers,
      stage,
      usesLinks: usesLinks && stage === LINKED_STAGE,
      // The gate costs the calm copy time, so it is there only if it is needed.
      usesGate: stage === "calm" ? isGated : usesGate,
    });
    opening.push(orFail(lab).then((opened) => [stage, opened]));
  }
  const settled = await Promise.allSettled(opening);
  const labs = new Labs(new Map(settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []))), over);
  if (!signal.aborted) return labs;
  await labs[Symbol.asyncDispose]();
  throw signal.reason;
}

function faultyCopiesMax({ file }: Target, { takesTurns, orders }: RunSize): number {
  // Copies are prepared one after the other, which can take longer than the waits that a second one saves.
  if (orders?.isWhole || (takesTurns && file.start?.prepare !== undefined)) return 1;
  return FAULTY_COPIES_MAX[takesTurns ? "quick" : "usual"];
}

function stageNames(target: Target, scenarios: readonly Scenario[], size: RunSize): readonly StageName[] {
  // Two copies would take each other's messages.
  if (usesGivenBroker(target.file)) return ["faulty-1"];
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  // One copy plays all scenarios with links.
  const useful = Math.min(faulty.length, faulty.filter(({ usesLinks }) => !usesLinks).length + 1);
  // A target that the lab does not start exists once, and only the links of its clients can be disturbed.
  const length = Math.min(useful, target.file.start === undefined ? 1 : faultyCopiesMax(target, size));
  const names = Array.from({ length }, (_, index) => `faulty-${index + 1}` as const);
  return length === 0 || faulty.length < scenarios.length ? ["calm", ...names] : names;
}
