/** Everything that a plan needs to run: the running target, its ground truth, the clock, and the history writer. */

import { randomBytes } from "node:crypto";
import { probeDirectory } from "../environment/running-target.ts";
import type { RelatedGroup } from "../model/run/related.ts";
import type { Repeat } from "../model/run/repeat.ts";
import type { RouteJudge } from "../model/run/route-judge.ts";
import type { Step } from "../model/run/scenario.ts";
import type { SuiteLinker } from "../model/run/suite-requests.ts";
import type { TrialIdentity } from "../model/run/trial-identity.ts";
import type { TrialPlan } from "../model/run/trial-plan.ts";
import type { Micros } from "../model/target/operation.ts";
import { type GroundTruthOptions, GroundTruthProbe } from "../probes/ground-truth.ts";
import { sqlAt } from "../stores/list.ts";
import { RequestHabits } from "./interleavings/request-habits.ts";
import type { CellCount } from "./progress.ts";
import { meterOf } from "./remote/meter.ts";
import { RuleWatch } from "./rules/rule-watch.ts";
import { CallerSessions } from "./sending/caller-sessions.ts";
import { Jobs } from "./sending/jobs.ts";
import { BackgroundClients } from "./sending/retrying-client.ts";
import { SentNames } from "./sending/sent-names.ts";
import { SetupRows } from "./sending/setup-rows.ts";
import type { StageParts } from "./stage-parts.ts";
import type { TableWatch } from "./tables/table-watch.ts";

export interface Stage extends StageParts {
  /** Clients that keep retrying after their scenario has ended. */
  readonly background: BackgroundClients;
  /** The jobs that the target has accepted. */
  readonly jobs: Jobs;
  /** All scenarios send the same requests, so each interleaving reuses what earlier ones have learned. */
  readonly habits: RequestHabits;
  readonly state: StageState;
  /** Called after the steps of a scenario, and before the check that the target has recovered from its faults. */
  readonly afterSteps?: () => Promise<void>;
  /** Skips the recovery check, so that a person who watches the service sees no extra requests. */
  readonly skipsRecovery?: true;
  /** Left out if groups are judged only at their end. */
  readonly trialWatch?: TrialWatch;
  /** Left out by commands that test no journey. `tools` is a `TrialTools`, whose type cannot be imported here. */
  runJourneys?(step: Extract<Step, { do: "related" }>, tools: { readonly stage: Stage }): Promise<void>;
  /** The questions that the trials of a journey may ask the judge. */
  readonly routeJudge?: RouteJudge;
  /** Loads the part of `recordings/` that the replay of a suite needs. */
  readonly loadSuiteLinker?: () => Promise<SuiteLinker>;
  /** Starts one more environment, and stops it after the work. Left out if two environments would share something. */
  readonly withAnother?: (signal: AbortSignal, work: (stage: Stage) => Promise<void>) => Promise<void>;
  /**
   * Set in an environment from `withAnother`. It keeps ids distinct from those of the first one, which runs the same
   * scenario.
   */
  readonly idPrefix?: string;
}

/** Follows the trials of the groups of one scenario. */
export interface TrialWatch {
  /** The first failure ends the run. */
  readonly bails: boolean;
  /** Reports progress. If `phase` is given, the time from now on is attributed to it. */
  tell(progress: string, phase?: string): void;
  /** Sets the source of the cell count that later progress lines show. */
  countWith?(count: () => CellCount): void;
  /**
   * The harm that the judge finds in a group. `other` means that it found no new duplicate effect, or could not judge
   * the group.
   */
  harmIn(group: RelatedGroup): "none" | "twice" | "other";
  /** Reports a confirmed duplicate effect in this group. For a journey, it reports any confirmed failure. */
  fail(group: RelatedGroup): void;
  /** For a journey route that has only known failures so far: whether this failure is not among them. */
  isUnknown?(route: string, trial: TrialIdentity, wrong: readonly string[]): boolean;
  /** A quick run has left out the remaining trials of a group that failed. */
  endEarly(): void;
}

/** Repeats a scenario that has run, in the same environment. `stage` may have another signal and timeout. */
export type Again = (stage: Stage, repeat: Repeat) => Promise<void>;

/** What changes during a run. A run copies a `Stage` to give it another signal or timeout, and the copies share this. */
interface StageState {
  /** When the target last responded, in any scenario. */
  respondedAt: Micros;
  /**
   * The target did not recover from a fault. Further recovery checks are skipped, because they would only show that
   * again.
   */
  isBroken: boolean;
  /** A replica did not start again after a fault. */
  hasFailedRestart?: true;
  /**
   * The probes of a recovery check failed concurrently but succeeded one at a time. Later checks send them one at a
   * time.
   */
  hasCollidingProbes?: true;
  /** By id: the scenarios that have run to their end here. */
  readonly played: Map<string, Again>;
  /** By id: the steps of each scenario that has begun here, and the target with the links that they use. */
  readonly plans: Map<string, { readonly steps: readonly Step[]; readonly running: StageParts["running"] }>;
  /** By marker: the plan of each object of a group. */
  readonly trialPlans: Map<string, TrialPlan>;
  /** When the last fault was healed, by the clock of `performance.now`. */
  healedAt?: number;
  /** A clean request failed while the tables were watched. */
  hasFailedSample?: true;
  /** The operations that refused the retry of a sample. */
  readonly refusesRetries: Set<string>;
  /** Left out until the tables are watched, and if there is no database to watch. */
  tables?: TableWatch;
  /** Left out if the target file has no `rules`. */
  readonly rules?: RuleWatch;
}

/** Makes the markers of a run unique. The ground truth may hold rows of other runs. */
export function newRunId(): string {
  return `ip${randomBytes(4).toString("hex")}`;
}

/** The only way to create a `Stage`. It adds the target's ground truth and an empty list of sent keys. */
export function openStage(
  parts: Omit<StageParts, "groundTruth" | "keys" | "sessions" | "setups" | "setupRows">,
): Stage {
  const { target, running, secrets, signal, runId, timeoutMs } = parts;
  const keys = new SentNames();
  const sessions = new CallerSessions({ target, running, url: running.urls[0], secrets, timeoutMs, signal });
  const { setups } = sessions;
  const setupRows = new SetupRows(setups);
  const groundTruth = new GroundTruthProbe({
    ...sourcesOf(parts),
    processor: running.processor,
    ofOperations: (source, rows) => setupRows.ofOperations(source, rows),
    isOurs: (reference) => reference.startsWith(runId),
    isOurKey: (key) => keys.has(key),
  });
  return {
    ...parts,
    groundTruth,
    keys,
    sessions,
    setups,
    setupRows,
    background: new BackgroundClients(),
    jobs: new Jobs(),
    habits: new RequestHabits(),
    state: {
      respondedAt: -Infinity,
      isBroken: false,
      refusesRetries: new Set(),
      played: new Map(),
      plans: new Map(),
      trialPlans: new Map(),
      ...(Object.keys(target.file.rules ?? {}).length > 0 && { rules: new RuleWatch(parts) }),
    },
  };
}

/** Reads `effects` and `totals` as their sources return them. */
export function allRowsOf(stage: Stage): GroundTruthProbe {
  return new GroundTruthProbe({ ...sourcesOf(stage), isOurs: () => true, isOurKey: () => false });
}

function sourcesOf({
  target,
  running,
  secrets,
  signal,
}: Pick<Stage, "target" | "running" | "secrets" | "signal">): Omit<GroundTruthOptions, "isOurs" | "isOurKey"> {
  const directory = probeDirectory(target.directory, running);
  return {
    file: target.file,
    urls: running.urls,
    send: meterOf(target)?.read,
    directory,
    databases: running.databases,
    names: running.names,
    sqlAt: (url) => sqlAt(url, { directory, names: running.names }),
    secrets,
    signal,
  };
}
