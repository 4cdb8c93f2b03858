/**
 * Builds the input for planning a scenario: facts from the target file, the environment's capabilities, and the run's
 * size.
 */

import { randomOf } from "../../core/random.ts";
import type { Controls } from "../../model/run/controls.ts";
import type { Barrier } from "../../model/run/event.ts";
import { FLOOR_MS_MAX, type InterleavingLimits } from "../../model/run/interleaving.ts";
import type { LoadLimits } from "../../model/run/load.ts";
import type { Endpoint, PlanContext, Scenario } from "../../model/run/scenario.ts";
import { otherSubscribers } from "../../model/target/fan-out.ts";
import {
  canShareText,
  changeableFields,
  freeTexts,
  invalidListText,
  spellingsOf,
  variedFields,
} from "../../model/target/payload.ts";
import { groupOutlinesOf } from "../../model/target/related.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";
import type { CallPlans } from "../../service/mocks/call-plans.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import type { StatementFailpoints } from "../../service/statements/statement-failpoints.ts";
import type { Workers } from "../../service/work/workers.ts";
import { withCalls } from "./call-facts.ts";

export interface RunSize extends LoadLimits {
  readonly seed: number;
  readonly rounds: number;
  readonly samples: number;
  /** The largest number of requests to send at once. */
  readonly concurrency: number;
  /**
   * True for a quick run, which includes only the core of the long scenarios. Reports store the flag under this name.
   */
  readonly takesTurns?: boolean | undefined;
  /**
   * Limits for the interleavings to run. By default, a fixed number run: those with the fewest switches between the two
   * requests.
   */
  readonly interleavings?: InterleavingLimits | undefined;
  /** The deadline for the scenarios, as a `performance.now` time. */
  readonly scenariosUntil?: number | undefined;
  /** False if the target refused a marker that it already had, even with a new key. */
  readonly repeatsReference?: boolean;
  /** The operations after the first one that were seen to accept a used marker. */
  readonly repeaters?: readonly string[];
  /** True if a concurrent duplicate got no "retry later" response during calibration, regardless of the contract. */
  readonly holdsDuplicates?: boolean;
  /** The operations that were seen to write nothing to the database. */
  readonly withoutWrites?: readonly string[] | undefined;
  /** True if calibration showed that the service stores all its effects in Redis. */
  readonly isRedisDatabase?: boolean | undefined;
}

/** The parts of a running target that planning reads. A dry run describes them without starting them. */
export interface EnvironmentParts
  extends Pick<RunningTarget, "urls" | "http2Urls" | "controls" | "links" | "databases"> {
  readonly storeProxies: { readonly length: number };
  readonly failpoints: object | null;
  readonly workers?: Pick<Workers, "workOf">;
  readonly dependencies?: { readonly plans: Pick<CallPlans, "of"> };
  readonly statements: Pick<StatementFailpoints, "phasesOf" | "slowMsOf" | "canFail" | "habits"> | null;
}

/** Burst sizes in addition to the largest one: a pair, and enough requests to fill an ordinary connection pool. */
const SMALLER_BURSTS = [2, 10];

export function planContextOf(
  target: Target,
  running: EnvironmentParts,
  size: RunSize,
  scenario: Scenario,
): PlanContext {
  const { file, contract, remote, requestMs = 0 } = target;
  const barriers: [Barrier, ...Barrier[]] = ["last-body-byte", "last-header-byte"];
  if (running.http2Urls.length > 0) barriers.push("http2");
  const endpoints: readonly Endpoint[] = Object.entries(file.operations).map(([name, operation]) => ({
    ...withCalls(endpointOf(name, operation, target, running), running.dependencies?.plans.of(name)),
    ...(size.withoutWrites?.includes(name) && { writesNothing: true }),
    ...(size.repeaters?.includes(name) && { repeatsReference: true }),
  }));
  return {
    random: randomOf(size.seed).fork(scenario.id),
    rounds: size.rounds,
    samples: size.samples,
    isCoreOnly: size.takesTurns ?? false,
    repeatsReference: size.repeatsReference ?? true,
    holdsDuplicates: size.holdsDuplicates ?? false,
    ...(remote?.isDirect && { direct: { requestMs, hasOtherRequest: remote.otherRequest !== undefined } }),
    bursts: burstSizes(size.concurrency),
    inFlightMax: size.inFlightMax,
    share: size.share,
    crowdMax: size.crowdMax,
    barriers,
    replicas: running.urls.length,
    canPause: running.controls.pause !== undefined,
    canKill: running.controls.kill !== undefined,
    canSkewClock: running.controls.skewedClock !== undefined,
    canRedeploy: running.controls.redeployed !== undefined,
    hasDatabase: running.controls.database !== undefined,
    hasSqlite: running.controls.sqlite !== undefined,
    canCrashDatabase: running.controls.database?.crash !== undefined,
    databases: Object.keys(running.databases),
    canHit: {
      "database-crash": namesWith(running.controls, ({ database }) => database?.crash),
      "store-restarts": namesWith(running.controls, ({ store }) => store?.restart),
      "store-evicts": namesWith(running.controls, ({ store }) => store?.evict),
      "store-fails-over": namesWith(running.controls, ({ store }) => store?.fallBehind),
    },
    canRestartStore: running.controls.store !== undefined,
    canEvict: running.controls.store?.evict !== undefined,
    canFailOver: running.controls.store?.fallBehind !== undefined,
    isRedisDatabase: size.isRedisDatabase ?? false,
    hasProcessor: running.controls.instruct !== undefined,
    hasDependencies: file.dependencies !== undefined,
    // If all operations are queue messages, there is no client connection on which to inject network faults.
    links: {
      ...running.links,
      ...(Object.keys(file.operations).every((name) => wayOf(file, name) === "queue") ? { client: "absent" } : {}),
    },
    seesStatements:
      running.statements !== null && Object.values(file.operations).every(({ failpoints }) => failpoints === undefined),
    unrecognisedWrite: [...(running.statements?.habits.values() ?? [])].flatMap(
      ({ unrecognised }) => unrecognised ?? [],
    )[0],
    interleavings: interleavingsOf(target, running, size),
    comesBackMs: file.work?.comesBackMs,
    callers: nonEmpty(Object.keys(file.callers)),
    credentials: Object.fromEntries(
      Object.entries(file.callers).flatMap(([name, { also = [], login }]) => {
        const count = also.length + (login === undefined ? 0 : 1);
        return count === 0 ? [] : [[name, count]];
      }),
    ),
    endpoints: nonEmpty(endpoints),
    contract,
    ...(target.isRelated && { groups: groupOutlinesOf(file).map(({ kind }) => kind) }),
  };
}

function namesWith({ alone = {} }: Controls, control: (one: Controls) => unknown): readonly string[] {
  return Object.entries(alone).flatMap(([name, one]) => (control(one) === undefined ? [] : name));
}

function wayOf({ deliveries }: Target["file"], name: string): Endpoint["delivery"] {
  const delivery = deliveries?.[name];
  if (delivery === undefined) return null;
  return delivery.queue === undefined ? "webhook" : "queue";
}

/** Most races need only one switch between the two requests. The counts apply to each pair of requests. */
const INTERLEAVING_LIMITS = {
  usual: { switchesMax: 2, counts: { fresh: 32, finished: 8, orphaned: 8 } },
  quick: { switchesMax: 1, counts: { fresh: 16, finished: 2, orphaned: 0 } },
};

/** Each scenario of interleavings gets this share of the remaining budget, so that the faults get most of it. */
const INTERLEAVINGS_SHARE = 0.1;
const FLOOR_SHARE = 0.3;

function interleavingsOf(
  { file }: Target,
  { storeProxies, databases }: EnvironmentParts,
  size: RunSize,
): PlanContext["interleavings"] {
  if (file.start === undefined)
    return { skip: "Idemproof did not start the service, so it cannot hold the service's statements" };
  if (file.start.replicas < 2)
    return { skip: "interleavings need a second replica (start.replicas)", kind: "one-replica" };
  if (Object.keys(databases).length === 0) {
    return {
      skip: "the service uses no store that Idemproof provides, such as ${postgres} in start.env, so no statement can be held",
      kind: "no-proxied-store",
    };
  }
  if (file.start.storeProxy === false) return { skip: "start.storeProxy is false, so no statement can be held" };
  if (storeProxies.length < 2) {
    return { skip: "the URL of the database asks for TLS or names a Unix socket, where no statement can be held" };
  }
  const kind = size.takesTurns ? "quick" : "usual";
  const leftMs = (size.scenariosUntil ?? Infinity) - performance.now();
  const floorMs = Math.min(FLOOR_MS_MAX, Math.max(0, leftMs) * FLOOR_SHARE);
  return (
    size.interleavings ?? {
      ...INTERLEAVING_LIMITS[kind],
      floorMs,
      ms: Math.max(0, leftMs) * INTERLEAVINGS_SHARE,
      isWhole: false,
    }
  );
}

function endpointOf(
  name: string,
  operation: TargetOperation,
  { file, contract }: Target,
  { failpoints, statements, workers }: EnvironmentParts,
): Endpoint {
  return {
    name,
    fields: changeableFields(operation),
    variations: variedFields(operation),
    texts: freeTexts(operation),
    spellings: spellingsOf(operation, contract),
    pairs: operation.different.length,
    hasInvalid: operation.invalid !== undefined && file.deliveries?.[name] === undefined,
    hasList: file.deliveries?.[name] === undefined && invalidListText(operation) !== null,
    delivery: wayOf(file, name),
    ...(file.deliveries && { subscribers: otherSubscribers(file.deliveries, name) }),
    hasBody: operation.request.body !== undefined,
    hasSetup: operation.setup !== undefined,
    canShareText: file.deliveries?.[name] === undefined && canShareText(operation),
    query: operation.query ?? null,
    slowMs: operation.slow?.ms ?? statements?.slowMsOf(name) ?? null,
    canFail: operation.fails !== undefined || (statements?.canFail(name) ?? false),
    isSigned: operation.sign !== undefined,
    hasLarge: operation.large !== undefined,
    phases:
      operation.failpoints === undefined
        ? (statements?.phasesOf(name) ?? [])
        : failpoints === null
          ? []
          : operation.failpoints.phases,
    statements: statements?.habits.get(name)?.places,
    isDownstream: operation.downstream,
    work: workers?.workOf(name),
  };
}

function burstSizes(largest: number): readonly [number, ...number[]] {
  return nonEmpty([...SMALLER_BURSTS.filter((size) => size < largest), largest]);
}

function nonEmpty<Value>(values: readonly Value[]): readonly [Value, ...Value[]] {
  const [first, ...others] = values;
  if (first === undefined) throw new Error("a target has at least one caller, one operation, and one size of bursts");
  return [first, ...others];
}
