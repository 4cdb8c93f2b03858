/** The options that both engines take. */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { Event, StageName } from "../../model/run/event.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import type { Report } from "../../report/report.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import type { FitOptions } from "./fit-run.ts";
import type { RepeatOptions } from "./repeats.ts";
import type { RunWatch } from "./run-watch.ts";

export interface RunOptions extends FitOptions, Pick<RepeatOptions, "knowsFailures" | "needsNoVerdict"> {
  readonly version: string;
  /** The command line that repeats the run. */
  readonly command: string;
  /** The options that chose its routes and scenarios, such as `--only race`. `command` lacks them. */
  readonly narrowedBy?: string;
  readonly shard?: ShardStart | undefined;
  /** Notes to store in the history and show in the report. */
  readonly notes?: readonly string[];
  /** Judges the scenarios and routes while they run, and may end the run early. */
  readonly watch?: RunWatch;
  readonly onEvent?: (event: Event) => void;
  /** The report whose new failures get scripts, which the run then tries. Default: none. */
  readonly scriptsFor?: (judgement: Judgement) => Report;
  /** Called with the verdict while everything still runs. The environments stop when it has resolved. */
  readonly whileUp?: (judgement: Judgement, copies: RunningEnvironments) => Promise<void>;
}

/** The running service of each environment, by the environment's name. */
export type RunningEnvironments = ReadonlyMap<StageName, RunningTarget>;
