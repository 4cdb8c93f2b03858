/**
 * Everything that a plan needs to run in one environment: the running target, the effect queries, the clock, and the
 * history writer.
 */

import type { RelatedGroup } from "../../model/run/related.ts";
import type { Repeat } from "../../model/run/repeat.ts";
import type { Step } from "../../model/run/scenario.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { Micros } from "../../model/target/operation.ts";
import { Refusals } from "../../model/target/refusals/refusals.ts";
import type { RunContext, ScenarioContext } from "../../service/run-context.ts";
import { probeDirectory } from "../../service/running-target.ts";
import { sqlAt } from "../../service/stores/list.ts";
import { type GroundTruthOptions, GroundTruthProbe } from "../probes/ground-truth.ts";
import { RequestHabits } from "./interleavings/request-habits.ts";
import { meterOf } from "./remote/meter.ts";
import { RuleWatch } from "./rules/rule-watch.ts";
import { CallerSessions } from "./sending/caller-sessions.ts";
import { Jobs } from "./sending/jobs.ts";
import { BackgroundClients } from "./sending/retrying-client.ts";
import { SentNames } from "./sending/sent-names.ts";
import { SetupRows } from "./sending/setup-rows.ts";
import type { StageParts } from "./stage-parts.ts";
import type { TableWatch } from "./tables/table-watch.ts";

export interface Stage extends RunContext, StageParts {
  /** Clients that keep retrying after their scenario has ended. */
  readonly background: BackgroundClients;
  /** The jobs that the target has accepted. */
  readonly jobs: Jobs;
  /**
   * What the scheduler learned about the requests in earlier interleavings. All scenarios share it, because they send
   * the same requests.
   */
  readonly habits: RequestHabits;
  readonly state: StageState;
  /** Called after the steps of a scenario, and before the check that the target has recovered from its faults. */
  readonly afterSteps?: () => Promise<void>;
  /** Skips the recovery check, so that a person who watches the service sees no extra requests. */
  readonly skipsRecovery?: true;
  /** Judges groups of related requests while their trials run. Absent if groups are judged only at the end. */
  readonly trialWatch?: TrialWatch;
  /** The number of the last attempt of the earlier runs that `--resume` continues. */
  readonly lastAttempt?: number;
}

/** A stage while a scenario runs in it. */
export type ScenarioStage = Stage & ScenarioContext;

/** Reports progress and early failures while a scenario runs trials on groups of related requests. */
export interface TrialWatch {
  /** True with `--bail`, where the first failure ends the run. */
  readonly bails: boolean;
  /** Reports progress. */
  tell(progress: string): void;
  /**
   * The harm that the judge finds in a group. `other` means that it found no new duplicate effect, or could not judge
   * the group.
   */
  harmIn(group: RelatedGroup): "none" | "twice" | "other";
  /** Reports a confirmed duplicate effect in this group. */
  fail(group: RelatedGroup): void;
  /** Reports that a quick run skipped the remaining trials of a failed group. */
  endEarly(): void;
}

/** Repeats a scenario that has run, in the same environment. `stage` may have another signal and timeout. */
export type Again = (stage: Stage, repeat: Repeat) => Promise<void>;

/**
 * The mutable state of an environment. A `Stage` is copied to change its signal or timeout, and all copies share this
 * state.
 */
interface StageState {
  /** When the target last responded, in any scenario. */
  respondedAt: Micros;
  /**
   * The target did not recover from a fault. Further recovery checks are skipped, because they would only show that
   * again.
   */
  isBroken: boolean;
  /** True if a replica failed to restart after a fault. */
  hasFailedRestart?: true;
  /**
   * The probes of a recovery check failed concurrently but succeeded one at a time. Later checks send them one at a
   * time.
   */
  hasCollidingProbes?: true;
  /** For each scenario that finished in this environment, by id: a function that repeats it. */
  readonly played: Map<string, Again>;
  /**
   * For each scenario that began in this environment, by id: its steps, and the running target with the proxies that
   * they use.
   */
  readonly plans: Map<string, { readonly steps: readonly Step[]; readonly running: StageParts["running"] }>;
  /** The plan of each trial, keyed by the trial's marker (its unique `${operation}` value). */
  readonly trialPlans: Map<string, TrialPlan>;
  /** When the last fault was healed, by the clock of `performance.now`. */
  healedAt?: number;
  /** True if a fault-free sample request failed while the tables were being watched. */
  hasFailedSample?: true;
  /** The operations for which the retry of a successful sample request got a 4xx. */
  readonly refusesRetries: Set<string>;
  /** Watches the database's changes. Absent before watching begins, or if there is no database to watch. */
  tables?: TableWatch;
  /** Left out if the target file has no `rules`. */
  readonly rules?: RuleWatch;
}

const refusalsByFile = new WeakMap<Stage["target"]["file"], Refusals>();

/** The only way to create a `Stage`. It adds the reader of the effects, the callers' sessions, and empty state. */
export function openStage(
  parts: Omit<StageParts, "groundTruth" | "keys" | "refusals" | "sessions" | "setups" | "setupRows">,
): Stage {
  const { target, running, secrets, signal, runId, timeoutMs } = parts;
  const refusals = refusalsByFile.get(target.file) ?? new Refusals(target.contract, target.file.envelope);
  refusalsByFile.set(target.file, refusals);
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
    refusals,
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

/** Creates a reader for all rows of `effects` and `totals`, including those of setups and of other runs. */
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
