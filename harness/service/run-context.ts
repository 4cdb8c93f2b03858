/** What both engines know about one environment of a run, and how they send requests and inject faults there. */

import type { Journal } from "../history/journal.ts";
import type { Completion } from "../http/burst/burst.ts";
import type { Barrier } from "../model/run/event.ts";
import type { FaultStep } from "../model/run/fault.ts";
import type { BrokenRule } from "../model/run/owner-rules.ts";
import type { TrialPlan } from "../model/run/trial-plan.ts";
import type { Headers, Micros } from "../model/target/operation.ts";
import type { Refusals } from "../model/target/refusals/refusals.ts";
import { redacted } from "../model/target/secrets.ts";
import type { Target } from "../model/target/target.ts";
import type { Arm } from "./failpoints.ts";
import type { RunningTarget } from "./running-target.ts";
import type { BuiltAttempt, OperationNames } from "./sending/built-attempt.ts";

export interface RunContext {
  readonly target: Target;
  readonly running: RunningTarget;
  readonly journal: Journal;
  readonly secrets: readonly string[];
  readonly now: () => Micros;
  /** Aborts when the run must stop. */
  readonly signal: AbortSignal;
  /** How long to wait for a response. */
  readonly timeoutMs: number;
  /** How the service says no. All environments of a target share it. */
  readonly refusals: Refusals;
  /** A prefix that keeps ids distinct between parallel environments, and between a resumed run and earlier ones. */
  readonly idPrefix?: string;
  /** A context is copied to change its signal or timeout, and all copies share this state. */
  readonly state: {
    /** The plan of each trial, keyed by the trial's marker (its unique `${operation}` value). */
    readonly trialPlans: Map<string, TrialPlan>;
    /** True while a trial runs a side experiment, whose steps must stay out of the trial's trace. */
    isUntraced?: boolean;
    /** Left out if the target file has no `rules`. */
    readonly rules?: { brokenNow(signal: AbortSignal): Promise<readonly BrokenRule[]> };
  };
}

/** The context while a scenario runs. The history records each request and fault under that scenario. */
export interface ScenarioContext extends RunContext {
  readonly scenario: string;
  readonly builder: { namesOf(operation: string): OperationNames; nextId(): string };
  /** The callers of the target file, and their logins. */
  readonly sessions: {
    headersOf(caller: string): Headers;
    loginOf(caller: string): { isIn(headers: Headers): boolean } | undefined;
  };
  readonly sender: {
    send(built: readonly BuiltAttempt[], barrier: Barrier): Promise<readonly Completion[]>;
    /** Throws if the service is lost. */
    checkTarget(): void;
  };
  readonly faults: {
    /** Runs `work` with a fault, which is injected at once unless `arm` is given. Resolves to true if it fired. */
    around(fault: FaultStep, names: OperationNames, work: () => Promise<unknown>, arm?: Arm): Promise<boolean>;
  };
}

export function refusalNotes({ refusals, target, secrets }: RunContext): readonly string[] {
  const fix = target.remote?.isDirect ? "use a flag such as --success /code=0" : "set `envelope`";
  return refusals.notes.map((note) => redacted(`${note}. To correct that, ${fix}`, secrets));
}
