/** Collects the facts about the target that the history stores at the start of a run. They contain no secrets. */

import { mapValues } from "../../core/map-values.ts";
import type { EndpointFacts, RunFacts } from "../../model/run/event.ts";
import type { ReplaySettings } from "../../model/run/replay-settings.ts";
import type { Resumption } from "../../model/run/saved-progress.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import { SIGNATURE_VALID_MS } from "../../model/run/tolerances.ts";
import type { Contract } from "../../model/target/contract.ts";
import { lacksContract } from "../../model/target/harm-only.ts";
import { contractOfJourney } from "../../model/target/journeys.ts";
import { groupOutlinesOf, hasTrials, memberNamesOf } from "../../model/target/related.ts";
import { needsEffects } from "../../model/target/responses-only.ts";
import { redacted } from "../../model/target/secrets.ts";
import { lifetimeOf } from "../../model/target/signature.ts";
import type { TargetOperation } from "../../model/target/target.ts";
import { stripeEndpointsOf } from "../groups/stripe/endpoints.ts";
import type { Calibration } from "./calibration/calibrate.ts";
import type { OperationStatements } from "./calibration/learn-statements.ts";
import { callFactsOf } from "./call-facts.ts";
import type { Stage } from "./stage.ts";

export interface FactsOptions {
  readonly seed: number;
  readonly version: string;
  readonly command: string;
  readonly narrowedBy?: string;
  readonly recipe?: ReplaySettings;
  readonly shard?: ShardStart | undefined;
  readonly explores?: true;
  readonly resumption?: Resumption | undefined;
  /** The results of the calibration, the sample requests sent before the scenarios. */
  readonly found?: Partial<Pick<Calibration, "notes" | "foreignColumns" | "totals" | "statements">>;
}

export function runFactsOf(stage: Stage, options: FactsOptions): RunFacts {
  const { runId, target, running, secrets, sessions, groundTruth } = stage;
  const { file, contract } = target;
  const { found } = options;
  const notes = [...sessions.notes, ...(running.rights?.notes ?? []), ...(found?.notes ?? [])];
  return {
    runId,
    seed: options.seed,
    startedAt: new Date().toISOString(),
    version: options.version,
    target: file.name,
    command: options.command,
    ...(options.narrowedBy && { narrowedBy: options.narrowedBy }),
    ...(options.recipe && { recipe: options.recipe }),
    ...(options.shard && { shard: options.shard }),
    ...(options.resumption?.command && { resume: options.resumption.command }),
    ...(options.explores && { explores: true }),
    urls: running.urls.map((url) => redacted(withoutPassword(url), secrets)),
    ...(file.start === undefined && { outlivesRun: true }),
    callers: Object.keys(file.callers),
    callerHeaders: mapValues(file.callers, (_, name) => Object.keys(sessions.headersOf(name))),
    endpoints: {
      ...stripeEndpointsOf(target),
      ...mapValues(
        file.operations,
        (operation, name): EndpointFacts => ({
          success: operation.success,
          invalidStatus: operation.invalidStatus,
          ...(operation.refused && { refused: operation.refused }),
          ...(operation.pending && { pending: operation.pending }),
          ...(groundTruth.isLate && { isEffectLate: true }),
          ...lateWorkOf(stage, operation, found?.statements?.byEndpoint.get(name)),
          ...(operation.setup && { hasSetup: true }),
          ...(operation.sign && lifetimeOf(operation.sign, SIGNATURE_VALID_MS)),
          ...(target.deliveryContract && file.deliveries?.[name] && { deliveryContract: target.deliveryContract }),
          ...(target.keylessContracts?.[name] && { keylessContract: target.keylessContracts[name] }),
          answer: operation.answer ?? null,
          slowMs: operation.slow?.ms ?? running.statements?.slowMsOf(name) ?? null,
          writes: (found?.statements?.byEndpoint.get(name)?.writes ?? []).map((write) => ({
            ...write,
            text: redacted(write.text, secrets),
          })),
          ...callFactsOf(operation, running.dependencies?.plans.of(name)),
          ...(found?.totals?.[name] && { totals: found.totals[name] }),
          ...(found?.foreignColumns?.[name]?.length && { foreignColumns: found.foreignColumns[name] }),
        }),
      ),
    },
    contract: contract satisfies Contract,
    books: {
      effects: file.effects !== undefined,
      records: file.records !== undefined,
      downstream: running.processor !== null,
      ...(file.totals && { totals: true }),
    },
    ...(stage.state.rules && { rules: Object.keys(file.rules ?? {}) }),
    ...(running.dependencies?.plans.lesson && { dependencies: running.dependencies.facts }),
    ...running.rights?.facts,
    ...(notes.length > 0 && { notes: notes.map((note) => redacted(note, secrets)) }),
    ...(target.isRelated && { isRelated: true }),
    ...(hasTrials(target)
      ? { groupKinds: [...new Set(groupOutlinesOf(file).map(({ kind }) => kind))] }
      : file.deliveries && !target.deliveryContract && receiverFactsOf(file)),
    ...(Object.values(file.journeys ?? {}).some((one) => contractOfJourney(target, one)) && { checksContract: true }),
    ...(file.untested?.length && { untested: file.untested.map((route) => redacted(route, secrets)) }),
    ...(file.limits && { limits: file.limits }),
    ...(file.patienceMs !== undefined && { patienceMs: file.patienceMs }),
    ...(file.contract.leaseMs === "never" && { hasNoLease: true as const }),
    ...(file.work?.comesBackMs !== undefined && { comesBackMs: file.work.comesBackMs }),
    ...(file.tables?.undecided === "inconclusive" && { undecided: file.tables.undecided }),
    ...(!hasTrials(target) && needsEffects(target) && { needsEffects: true }),
    ...(!hasTrials(target) && lacksContract(target) && { lacksContract: true }),
    completedStates: file.records?.completed ?? [],
  };
}

/**
 * `writes` are the writes that a request commits before it responds. A request that commits after its response is not
 * assumed to use a queue.
 */
function lateWorkOf(
  { target, running }: Stage,
  { success }: TargetOperation,
  { writes = [], isCommitLate = false }: Partial<OperationStatements> = {},
): Pick<EndpointFacts, "hasQueue" | "isCommitLate"> {
  const mayEnqueue = writes.length > 0 && (success.includes(202) || writes.some(({ isEffect }) => !isEffect));
  const hasQueue = target.file.work !== undefined || (!isCommitLate && (mayEnqueue || running.workers?.all.length));
  return { ...(hasQueue && { hasQueue: true }), ...(isCommitLate && { isCommitLate }) };
}

function receiverFactsOf(file: Stage["target"]["file"]): Pick<RunFacts, "isReceiver" | "lacksOrder" | "unrelated"> {
  const members = Object.values(file.related ?? {}).flatMap(memberNamesOf);
  const unrelated = Object.keys(file.deliveries ?? {}).filter((name) => !members.includes(name));
  const hasOrder = groupOutlinesOf(file).some(({ kind }) => kind === "inOrder");
  return { isReceiver: true, ...(!hasOrder && { lacksOrder: true }), ...(unrelated.length > 1 && { unrelated }) };
}

function withoutPassword(url: URL): string {
  const copy = new URL(url);
  copy.username = "";
  copy.password = "";
  return copy.href;
}
