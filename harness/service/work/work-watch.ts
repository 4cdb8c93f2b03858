/**
 * Watches the statements of all the service's processes, including polls, and injects faults at the steps of a
 * background job. Only one operation runs at a time, because a job's statements often do not identify it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Directive } from "../../model/run/injection.ts";
import { phaseOfWork, quietMsOf } from "../../model/run/work.ts";
import type { Injection } from "../failpoints.ts";
import { type HeldSession, mentions, rowsIn, type StepResult } from "../store-proxy/held-session.ts";
import {
  type Decision,
  type Passing,
  type Position,
  StatementWatch,
  shortName,
} from "../store-proxy/statement-watch.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import { untilQuiet } from "../until-quiet.ts";
import { counts, type NamedStep, type Sighting, type WorkPattern } from "./work-pattern.ts";

export interface WatchedProcess {
  /** The worker's name, or null for a replica, whose number is its index in the list. */
  readonly worker: string | null;
  /** The worker's name in the target file or the compose file. Empty for a replica. */
  readonly role: string;
  readonly proxy: StoreProxy;
}

interface Armed {
  readonly step: NamedStep;
  readonly position: Position;
  readonly strike: Injection;
}

/** The progress of the background job since the last operation was sent. */
interface Progress {
  readonly pattern: WorkPattern;
  readonly passes: Map<string, number>;
  activeAt: number;
  isComplete: boolean;
}

/** Extra time before a job counts as stopped. On a busy machine, two steps can be this far apart. */
const PASSED_BY_MS = 2_000;
/** The wait after a job's last step, in which it may still acknowledge its message. */
const AFTER_WORK_MS = 60;
/** How long a job's statements are still watched after its fault is removed, unless `untilSettled` ends first. */
const FOLLOW_MS_MAX = 30_000;

export class WorkWatch {
  readonly #processes: readonly WatchedProcess[];
  readonly #watch: StatementWatch;
  /** Sessions whose last statement found nothing. */
  readonly #empty = new WeakSet<HeldSession>();
  readonly #began = new WeakMap<Passing, number>();
  #record: { readonly sightings: Sighting[]; readonly keyNames: readonly string[] } | null = null;
  #progress: Progress | null = null;
  #armed: Armed | null = null;
  #unfollow: () => void = () => undefined;

  constructor(processes: readonly WatchedProcess[]) {
    this.#processes = processes;
    this.#watch = new StatementWatch(
      processes.map(({ proxy }) => proxy),
      {
        ownerOf: () => null,
        likelyOwnerOf: () => null,
        holdsBackground: true,
        decide: (passing, position, result) => this.#decide(passing, position, result),
      },
    );
  }

  /** Records all statements while `during` runs. `during` receives the live list. */
  async record(
    keyNames: readonly string[],
    during: (sightings: readonly Sighting[]) => Promise<unknown>,
  ): Promise<readonly Sighting[]> {
    const sightings: Sighting[] = [];
    this.#record = { sightings, keyNames };
    const stop = this.#watch.begin();
    try {
      await during(sightings);
    } finally {
      stop();
      this.#record = null;
    }
    return sightings;
  }

  /**
   * Sets up a fault at one step of the job. Call this before sending the operation. The returned function removes the
   * fault.
   */
  arm(pattern: WorkPattern, phase: string, strike: Injection): () => void {
    this.#progress = { pattern, passes: new Map(), activeAt: performance.now(), isComplete: false };
    const places = (["before", "after"] as const).flatMap((position) => [
      ...pattern.steps.map((step, index) => ({ step, position, phase: phaseOfWork(position, "work", index) })),
      ...pattern.commits.map((step, index) => ({ step, position, phase: phaseOfWork(position, "commit", index) })),
    ]);
    const place = places.find((one) => one.phase === phase);
    this.#armed = place === undefined ? null : { ...place, strike };
    this.#unfollow();
    const stop = this.#watch.begin();
    return () => {
      this.#armed = null;
      if (this.#progress?.isComplete) return stop();
      // Keep watching, because a job often runs while its fault heals. If its steps were missed, `untilSettled` would
      // wait a whole lease.
      this.#unfollow = stop;
      setTimeout(stop, FOLLOW_MS_MAX).unref();
    };
  }

  /** Describes the statement at which the armed fault waits, or null if there is none. */
  get place(): string | null {
    return this.#armed && `${this.#armed.position} ${shortName(this.#armed.step.name)}`;
  }

  /** Whether the job started and then went quiet without reaching the statement with the fault. */
  get hasPassedBy(): boolean {
    const { pattern, passes, activeAt = Infinity } = this.#progress ?? {};
    if (this.#armed === null || !pattern?.steps.some(({ name }) => passes?.has(name) && !this.#isOfRequest(name)))
      return false;
    return performance.now() - activeAt > quietMsOf(pattern) + PASSED_BY_MS;
  }

  /**
   * The job committed its last write without sending the armed fault's statement. That statement may belong to a timer.
   */
  get hasSkippedStep(): boolean {
    const { pattern, passes } = this.#progress ?? {};
    const name = this.#armed?.step.name;
    const last = pattern?.steps.findLast((step) => step.isPublished && step.name !== name);
    if (name === undefined || last === undefined || passes === undefined) return false;
    return !passes.has(name) && (passes.get(last.name) ?? 0) >= last.pass;
  }

  #isOfRequest(name: string): boolean {
    return this.#progress?.pattern.commits.some((one) => one.name === name) ?? false;
  }

  /** Waits until the job has run its last step, or has run no step for `quietMs`. */
  async untilSettled(quietMs: number, withinMs: number, signal: AbortSignal): Promise<void> {
    const stop = this.#watch.begin();
    try {
      await untilQuiet({
        quietMs: () => (this.#progress?.isComplete ? AFTER_WORK_MS : quietMs),
        activeAt: () => this.#progress?.activeAt ?? 0,
        withinMs,
        signal,
      });
    } finally {
      stop();
      this.#unfollow();
    }
  }

  #decide(passing: Passing, position: Position, result?: StepResult): Promise<Decision> | null {
    const { session, statement, identity, publishes } = passing.step;
    if (statement.kind === "rollback") return null;
    const name = nameOf(passing);
    const isCommit = statement.kind === "commit";
    if (position === "before") this.#began.set(passing, performance.now());
    if (result !== undefined && !isCommit) this.#empty[hasFoundNothing(result) ? "add" : "delete"](session);
    const isEmpty = (isCommit || position === "after") && this.#empty.has(session);
    if (position === "after") {
      this.#record?.sightings.push({
        name,
        isEmpty,
        process: passing.replica,
        role: this.#processes[passing.replica]?.role ?? "",
        // For a blocking read, use its end time, because the worker began to wait before the operation.
        at: statement.waitsInStore ? performance.now() : (this.#began.get(passing) ?? 0),
        kind: isCommit ? "commit" : statement.kind === "write" ? "write" : "read",
        isPublished: publishes.length > 0 && !isEmpty,
        hasKey: mentions(identity, this.#record.keyNames),
      });
    }
    const pass = this.#count(name, isEmpty, position);
    const armed = this.#armed;
    if (armed?.position !== position || armed.step.name !== name || pass < armed.step.pass) return null;
    this.#armed = null;
    return this.#fire(armed, passing, name);
  }

  /** Returns the occurrence number of this statement name, or 0 if the statement is not a step. */
  #count(name: string, isEmpty: boolean, position: Position): number {
    const progress = this.#progress;
    if (progress === null || !counts({ name, isEmpty }, progress.pattern.polls)) return 0;
    const pass = (progress.passes.get(name) ?? 0) + 1;
    if (position === "before") return pass;
    progress.passes.set(name, pass);
    const { steps } = progress.pattern;
    if (steps.some((step) => step.name === name)) progress.activeAt = performance.now();
    progress.isComplete = steps.length > 0 && steps.every((step) => (progress.passes.get(step.name) ?? 0) >= step.pass);
    if (progress.isComplete) this.#unfollow();
    return pass;
  }

  async #fire({ position, strike }: Armed, { replica }: Passing, name: string): Promise<Decision> {
    const worker = this.#processes[replica]?.worker ?? undefined;
    // Let the statement pass if the injection fails. The runner reports that error.
    const directive = await strike(
      worker === undefined ? replica : null,
      `${position} ${shortName(name)}`,
      worker,
    ).catch((): Directive => ({ do: "go" }));
    if (directive.do === "delay") await sleep(directive.ms);
    return directive.do !== "throw" ? "go" : position === "before" ? "refuse" : "cut";
  }
}

/** Names a Redis script by its keys, because a client may send either its text or its hash. */
function nameOf({ name, step: { statement } }: Passing): string {
  if (!statement.namesKeys || !/^(eval|fcall)/.test(name)) return name;
  const [, , , key = "Redis"] = statement.text.split(" ");
  return `script on ${key} with ${statement.writes.length} keys`;
}

function hasFoundNothing({ result, hasChangedNothing }: StepResult): boolean {
  return hasChangedNothing === true || rowsIn(result) === 0 || ["null", "empty", "0"].includes(result);
}
