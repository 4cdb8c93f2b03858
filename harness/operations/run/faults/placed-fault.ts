/**
 * Manages one planned fault: injects it at once or when a request reaches its phase, and records it in the history. The
 * fault is always undone ("healed"), even if the steps that run during it fail.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import type { Cure } from "../../../model/run/controls.ts";
import type { Event } from "../../../model/run/event.ts";
import { type FaultStep, LOSSY_FAULTS } from "../../../model/run/fault.ts";
import type { Directive, Injected, Surroundings } from "../../../model/run/injection.ts";
import { stretchedMs } from "../../../model/run/load.ts";
import { isPhaseOfWork, isWorkFault } from "../../../model/run/work.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { deferred } from "../../../service/deferred.ts";
import type { Arm, Injection } from "../../../service/failpoints.ts";
import type { OperationNames } from "../../../service/sending/built-attempt.ts";
import { inject, prepare } from "../../faults/list.ts";
import type { Stage } from "../stage.ts";
import { untilPassedBy } from "../work/settle.ts";
import { FaultChance } from "./fault-chance.ts";
import { watchFault } from "./fault-watch.ts";
import type { LockWatch } from "./lock-watch.ts";

export interface PlacedFaultOptions extends Pick<Surroundings, "ownWrites"> {
  readonly stage: Stage;
  readonly scenario: string;
  /** Unique within the scenario. */
  readonly id: string;
  readonly step: FaultStep;
  readonly namesOf: (operation: string) => OperationNames;
  readonly locks: LockWatch;
  /** Called with the number of connections that the fault cut at each replica. */
  readonly onCut: (connections: readonly number[]) => void;
  /** True if the fault is allowed not to fire. A miss then does not count as a gap in coverage. */
  readonly mayMiss?: boolean;
  readonly onFired?: () => void;
  /** Set if the caller arms the fault itself. `operation` is the operation that the fault hits. */
  readonly own?: { readonly operation: string; readonly arm: Arm | undefined };
  /** True if the caller has already called `PlacedFault.prepare` for this fault. */
  readonly isPrepared?: boolean;
}

type FaultEvent = Extract<Event, { type: "fault" }>;
type FaultFacts = Pick<FaultEvent, "from" | "struck" | "connections" | "reason" | "isAbsent">;

/**
 * How long to wait for a fault to fire. The limit is generous for busy machines, and only a fault that never fires
 * reaches it.
 */
const INJECTION_MS = 5_000;

export class PlacedFault {
  readonly #options: PlacedFaultOptions;
  #injected: Promise<Injected> | null = null;
  #healing: Promise<boolean> | null = null;
  #endWatch: ReturnType<typeof watchFault> = () => undefined;
  #takeBack: Cure = async () => undefined;
  #replica: number | null;
  #worker: string | undefined;
  /** The full wait for a fault in background work has been used, so it is not repeated. */
  #hasWaited = false;
  /** A description of the statement at which the fault fired. */
  #place: string | undefined;
  /** Explains a miss. Set only for a fault that must fire at a phase. */
  #chance: FaultChance | undefined;
  #disarm: () => void = () => undefined;
  readonly #fired = deferred();

  private constructor(options: PlacedFaultOptions) {
    this.#options = options;
    this.#replica = options.step.replica ?? null;
  }

  /** Does the shared preparation for a series of faults of one kind. Begin each of them with `isPrepared`. */
  static prepare(options: PlacedFaultOptions): Promise<Cure> {
    return prepare(options.step, new PlacedFault(options).#surroundings());
  }

  static async begin(options: PlacedFaultOptions): Promise<PlacedFault> {
    const placedFault = new PlacedFault(options);
    if (!options.isPrepared) placedFault.#takeBack = await PlacedFault.prepare(options);
    try {
      if (options.own?.arm) placedFault.#disarm = options.own.arm(placedFault.#strike);
      else if (options.step.at === undefined) await placedFault.#inject();
      else placedFault.#arm(options.step.at);
    } catch (error) {
      placedFault.#endWatch();
      await placedFault.#takeBack();
      throw error;
    }
    return placedFault;
  }

  /** Whether the fault targets this operation. `operation` is its name in the run. */
  isPlacedAt(operation: string): boolean {
    const { step, namesOf } = this.#options;
    return step.at !== undefined && namesOf(step.at.operation).operation === operation;
  }

  /** True once the injection of the fault has begun. */
  get hasFired(): boolean {
    return this.#injected !== null;
  }

  /** Resolves when the fault has fired, or when the wait for it is over. */
  async untilFired(): Promise<void> {
    if (this.#hasWaited && !this.hasFired) return;
    this.#hasWaited = isWorkFault(this.#options.step.fault);
    // Wait even if the client has given up, because its request may still reach the point where the fault fires.
    const timer = new AbortController();
    const { timeoutMs, running } = this.#options.stage;
    const tooLong = sleep(stretchedMs(INJECTION_MS, timeoutMs) + 2 * (running.workers?.delayMs ?? 0), undefined, {
      ref: false,
      signal: AbortSignal.any([timer.signal, this.#options.stage.signal]),
    }).catch(() => undefined);
    const isAtStatement = isPhaseOfWork(this.#options.step.at?.phase ?? "");
    await Promise.race([
      this.#fired.promise,
      tooLong,
      ...(isAtStatement ? [untilPassedBy(this.#options.stage, timer.signal)] : []),
    ]);
    timer.abort();
    // Wait for an injection that has begun, such as a database recovery, even after the timeout. `heal` throws its
    // error.
    await this.#injected?.catch(() => undefined);
  }

  /**
   * Resolves to whether the fault fired. `outcomes` belong to the attempts that used the client's link during the
   * fault.
   */
  heal(outcomes: readonly Outcome[]): Promise<boolean> {
    // Heal only once. A freeze that reached its time limit has already called this method.
    this.#healing ??= this.#heal(outcomes);
    return this.#healing;
  }

  async #heal(outcomes: readonly Outcome[]): Promise<boolean> {
    if (!this.#options.mayMiss || this.hasFired) await this.untilFired();
    try {
      if (this.#injected === null && this.#chance !== undefined) this.#recordMiss(this.#chance);
      this.#disarm();
      return this.#injected !== null && (await this.#cure(await this.#injected, outcomes));
    } finally {
      this.#chance?.[Symbol.dispose]();
      this.#endWatch();
      await this.#takeBack();
      this.#options.stage.state.healedAt = performance.now();
    }
  }

  #recordMiss(chance: FaultChance): void {
    const { stage, step, namesOf } = this.#options;
    const { workers, failpoints } = stage.running;
    // Do not count this as missed: a timer's statement in both samples may have been mistaken for a step of the work.
    if (isWorkFault(step.fault)) {
      const struck = workers?.watch.place;
      this.#record("forestalled", { ...(struck && { struck }), ...chance.missOfWork() });
    } else if (step.at && failpoints?.wasReconciled(namesOf(step.at.operation).uuid)) this.#record("forestalled");
    else this.#record("missed", chance.missOfRequest());
  }

  async #cure({ heal, isOver }: Injected, outcomes: readonly Outcome[]): Promise<boolean> {
    // Record the cleanup of a finished fault as another injection, because the cleanup changes the target again.
    if (isOver) this.#record("injected");
    const injection = await heal();
    const struck = injection.place ?? this.#place;
    const connections = this.#endWatch() ?? this.#cutByProxy();
    if (connections) this.#options.onCut(connections);
    this.#record("healed", { ...(struck !== undefined && { struck }), ...(connections && { connections }) });
    const hasFired = injection.hasFired && this.#isFelt(outcomes);
    if (injection.impossible !== undefined) this.#record("impossible", { struck: injection.impossible });
    else if (!hasFired && !this.#options.mayMiss) this.#record("missed");
    return hasFired;
  }

  /**
   * Counts, per replica, the connection that the store proxy cut to fail a request after its last statement. Undefined
   * if it cut none.
   */
  #cutByProxy(): readonly number[] | undefined {
    const { stage, step, namesOf } = this.#options;
    if (
      step.at === undefined ||
      !stage.running.statements?.cutKeys.delete(namesOf(step.at.keyOwner ?? step.at.operation).uuid)
    )
      return;
    return stage.running.urls.map((_, replica) => Number(replica === this.#replica));
  }

  /**
   * Whether the fault affected a request. A network fault between client and service counts only if a request used that
   * connection. If the fault drops data, a response must have been lost.
   */
  #isFelt(outcomes: readonly Outcome[]): boolean {
    const { step } = this.#options;
    if (!("link" in step) || step.link !== "client") return true;
    return LOSSY_FAULTS.includes(step.fault) ? outcomes.some(({ kind }) => kind !== "responded") : outcomes.length > 0;
  }

  #arm(at: NonNullable<FaultStep["at"]>): void {
    const { operation, keyOwner = operation, endpoint = "", phase, pass } = at;
    const { stage, scenario, step, namesOf } = this.#options;
    const { failpoints, statements, dependencies, workers } = stage.running;
    const isInWork = isWorkFault(step.fault);
    // A store proxy has one watcher at a time, so a fault in background work leaves it to the worker watch.
    const sources = [failpoints, isInWork ? null : statements, dependencies?.faults ?? null].filter(
      (one) => one !== null,
    );
    if (sources.length === 0 && !isInWork) throw new Failure("usage", "the service has no failpoints");
    if (!this.#options.mayMiss) {
      this.#record("armed");
      this.#chance = new FaultChance(stage, scenario, at, namesOf(operation));
    }
    const placed = { key: namesOf(keyOwner).uuid, phase, pass };
    const disarm = [
      ...(isPhaseOfWork(phase) ? [] : sources.map((source) => source.arm(placed, this.#strike, this.#chance?.detour))),
      ...(isInWork && workers ? [workers.arm(endpoint, phase, this.#strike)] : []),
    ];
    this.#disarm = () => {
      for (const end of disarm) end();
    };
  }

  readonly #strike: Injection = async (replica, place, worker) => {
    const { step } = this.#options;
    this.#replica = step.replica ?? replica;
    this.#worker = isWorkFault(step.fault) ? worker : undefined;
    this.#place = this.#worker === undefined ? place : `${place} in ${worker}`;
    return this.#inject();
  };

  async #inject(): Promise<Directive> {
    const { stage, step } = this.#options;
    // Take the start time before injecting, because the fault can fail a request before `inject` returns.
    const from = stage.now();
    // Ignore an error of this early healing. The runner calls `heal` again after its steps, and gets the error then.
    this.#endWatch = watchFault(this.#options, this.#replica, () => void this.heal([]).catch(() => undefined));
    this.#injected = inject(step, this.#surroundings());
    // Avoid an unhandled rejection. For an armed fault, `heal` awaits this promise and gets the error.
    this.#injected.catch(() => undefined);
    const { directive, isOver } = await this.#injected;
    this.#record("injected", { from });
    if (isOver) this.#record("healed");
    this.#fired.resolve();
    this.#options.onFired?.();
    return directive ?? { do: "go" };
  }

  #surroundings(): Surroundings {
    const { stage, namesOf } = this.#options;
    return {
      controls: stage.running.controls,
      ownWrites: this.#options.ownWrites,
      replica: this.#replica ?? 0,
      worker: this.#worker,
      referenceOf: (operation) => namesOf(operation).reference,
    };
  }

  #record(state: FaultEvent["state"], facts: FaultFacts = {}): void {
    const { stage, scenario, id, step, namesOf, own } = this.#options;
    const operation = step.fault === "processor" ? step.operation : (step.at ?? own)?.operation;
    stage.journal.record({
      type: "fault",
      at: stage.now(),
      scenario,
      id,
      fault: step.fault,
      ...(step.fault === "undisturbed" ? { isControl: true } : {}),
      replica: this.#replica,
      ...("link" in step ? { link: step.link } : {}),
      ...(step.fault === "write-refused" ? { moment: step.moment ?? 1, isLastTried: step.isLastTried ?? false } : {}),
      ...(operation === undefined ? {} : { operation: namesOf(operation).operation }),
      ...(step.at === undefined ? {} : { phase: step.at.phase }),
      state,
      ...facts,
    });
  }
}
