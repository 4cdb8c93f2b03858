import { grouped } from "../../../core/grouped.ts";
import { stateColumnsOf } from "../../../model/run/state-changes.ts";
import { routeOfJob, type TimedJob } from "../../../model/run/timed-job.ts";
import { isNamedAsBookkeeping } from "../../../model/run/usual-names.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { gistOf } from "../../../model/target/command.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import { describe, excerpt } from "../../../model/target/operation.ts";
import { plainAnswerOf } from "../../../model/target/route-answer.ts";
import { deletesRows } from "../../../model/text/sql.ts";
import { ANY_TABLE } from "../../play/background/polls.ts";
import { type Checkpoint, changedRows } from "../../play/state/checkpoint.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import { writtenRows } from "../journey-actions.ts";
import { type JourneyRequest, withEvidence, writesIn } from "../journey-requests.ts";
import { listingOf } from "../request-names.ts";
import { requestOfJob, runJob } from "./job-run.ts";
import { isOnlyCleared, losesKey } from "./lost-keys.ts";
import { AGES, afterTime } from "./passed-time.ts";
import { RoutineWrites } from "./routine-writes.ts";
import { POLLS } from "./service-jobs.ts";

/** The most runs that a job gets to work off its backlog. A weekly billing job needs six runs for 40 days. */
const PERIODS_MAX = 6;

export interface ObjectState {
  /**
   * The recorded request that leads to this state. `steps` names any further requests that were sent after it. If there
   * are some, `state` has the checkpoints and changes of the last request in `steps`.
   */
  readonly state: JourneyRequest;
  readonly steps: readonly string[];
}

export class WorkSearch {
  readonly runs: JourneyRequest[] = [];
  readonly tables = new Set<string>();
  readonly deletesFrom = new Set<string>();
  readonly statements = new Set<string>();
  readonly routine = new RoutineWrites();
  failure: string | undefined;
  readonly #setting: ProbeSetting;
  readonly #file: JourneyFile;
  readonly job: TimedJob;
  readonly #waiting: readonly TimedJob[];
  readonly #withoutWork = new RoutineWrites();
  #cleansUp = false;

  constructor(setting: ProbeSetting, file: JourneyFile, job: TimedJob, waiting: readonly TimedJob[]) {
    this.#setting = setting;
    this.#file = file;
    this.job = job;
    this.#waiting = waiting;
    if (job.kind === "polls") for (const table of setting.target.polls.timedTables) this.tables.add(table);
    for (const table of job.ofStart?.tables ?? []) this.tables.add(table);
  }

  /** Why the job is not tested. Undefined if it is tested, or if it needs no test, like a timer that uses no store. */
  get lack(): string | undefined {
    if (this.runs.length > 0 || this.#cleansUp || this.job.kind === "polls") return undefined;
    if ((this.job.kind === "timer" && this.tables.size === 0) || this.job.ofStart?.isGuess) return undefined;
    return (
      this.failure ??
      "it found no work in any state of the test's objects, even 40 days later. Let the test leave a row that becomes due"
    );
  }

  async among(all: readonly JourneyRequest[]): Promise<void> {
    this.#setting.service.trialWatch?.tell(`time passes: ${routeOfJob(this.job)}`, "baselines");
    const stateOf = (one: JourneyRequest) =>
      `${one.shape} ${one.changes.flatMap((change) => stateColumnsOf(change).map((column) => change.cells[column]))}`;
    const writers = all.filter((one) => writtenRows(one).length > 0);
    const states = [...grouped(writers, stateOf).values()].map(([state]) => ({ state, steps: [] }));
    await this.inStates(states, all);
  }

  /**
   * Lists the job's tables whose rows are worth bringing into more states.
   * For example, the test may never cancel an order, and the job may do different work for a cancelled order.
   */
  tablesWithStates(all: readonly JourneyRequest[]): readonly string[] {
    if (this.failure || (this.runs.length === 0 && (this.#cleansUp || this.job.ofStart?.isGuess))) return [];
    // For a polling job, keep only the tables that requests update.
    // Most polling jobs read an outbox table, whose rows have no states to explore.
    const updated = all.flatMap(({ changes }) => changes.flatMap((one) => (one.was ? baseNameOf(one.place) : [])));
    return [...this.tables].filter((table) => this.job.kind !== "polls" || updated.includes(table));
  }

  async inStates(states: readonly ObjectState[], all: readonly JourneyRequest[]): Promise<void> {
    for (const one of states) {
      const uses = ({ place }: { place: string }): boolean => this.tables.has(baseNameOf(place));
      if (this.tables.size > 0 && !this.tables.has(ANY_TABLE) && !writtenRows(one.state).some(uses)) continue;
      // Polling jobs and suspected startup jobs are slow to run. So first move the timestamps back by the longest time,
      // 40 days. If the job finds no work even then, skip the shorter times.
      const isCostly = this.job.kind === "polls" || this.job.ofStart?.isGuess;
      if (isCostly && !(await this.#workAfter(one, AGES[2], all))) continue;
      for (const age of AGES) {
        const run = await this.#workAfter(one, age, all);
        if (this.failure) return;
        if (run) this.runs.push(await this.#lastPeriodOf(run));
      }
    }
  }

  /**
   * Lets the other timed jobs do their work first, and then records this job's `run` again.
   * A trial may also start those jobs, for example by a restart, and they must then have nothing left to change.
   * A job does not run first if that would change what this job writes.
   */
  async beside(all: readonly WorkSearch[], run: JourneyRequest): Promise<JourneyRequest> {
    const rescuers: TimedJob[] = [];
    let own = run;
    for (const { job, tables, runs } of all.filter((one) => one !== this)) {
      const sharesTable = [...tables].some((table) => this.tables.has(table));
      if (runs.length > 0 && (sharesTable || job.kind === "timer" || job.kind === "start")) {
        const { before, settled } = await runJob(this.#setting, job, own.before);
        const next = changedRows(before, settled).length > 0 ? await this.#run(settled) : own;
        if (next.shape !== run.shape) continue;
        own = { ...own, ...next };
      }
      if (!sharesTable) continue;
      const { before, settled } = await runJob(this.#setting, job, own.settled);
      if (this.#changes(before, settled).length === 0) rescuers.push(job);
    }
    return { ...own, rescuers };
  }

  #changes(before: Checkpoint, settled: Checkpoint): JourneyRequest["changes"] {
    const { target } = this.#setting;
    return target.state.changes(before, settled).filter((change) => !target.noise.isEqual([change], []));
  }

  /**
   * Moves the stored timestamps back by `ms`, and runs the job. Returns that run if it makes a kind of write that no
   * earlier run has made. A run that only cleans up idempotency keys or logs does not count.
   */
  async #workAfter(
    { state, steps }: ObjectState,
    { ms, words }: (typeof AGES)[number],
    all: readonly JourneyRequest[],
  ) {
    const from = { ...afterTime(state.after, this.#setting.target.origin.first, ms, all), waitingJobs: this.#waiting };
    let ran = await this.#run(from);
    // Let the service's polls finish their work first, so that it is not taken for the work of this job.
    const { polls } = this.#setting.target;
    const mayPoll = polls.size > 0 || polls.timedTables.length > 0 || this.job.ofStart?.isGuess;
    if (this.job !== POLLS && ran.changes.length > 0 && mayPoll)
      ran = await this.#run((await runJob(this.#setting, POLLS, from)).settled);
    const run = {
      ...ran,
      ...(state.inSuite && { inSuite: state.inSuite }),
      dueAfter: { request: state.name, steps, words },
    };
    const runFrom = (one: Checkpoint) => this.#run({ ...one, waitingJobs: this.#waiting });
    if (this.job.kind === "start" && run.changes.length > 0) await this.routine.learn(all, runFrom);
    const changes = this.routine.without(run.changes);
    const rows = writtenRows(run).filter(({ place }) => changes.some((one) => one.place === place));
    const keys = all.flatMap(({ key }) => key ?? []);
    const freed = rows.filter((row) => losesKey(row, keys));
    for (const { place } of freed) this.deletesFrom.add(baseNameOf(place));
    // A name is not enough to treat new values as a log. The job must also write that table when it has no work.
    const mayBeLog = rows.some((row) => isNamedAsBookkeeping(row.place) && !isOnlyCleared(row));
    if (mayBeLog) await this.#withoutWork.learn(all, runFrom);
    const ofWork = this.#withoutWork.without(changes).map(({ place }) => place);
    const isCleanup = rows.every((row) =>
      isNamedAsBookkeeping(row.place)
        ? isOnlyCleared(row) || !ofWork.includes(row.place)
        : isOnlyCleared(row) && freed.includes(row),
    );
    this.#cleansUp ||= isCleanup && rows.length > 0;
    const known = this.runs.flatMap((one) => writesIn(one.changes));
    if (isCleanup || writesIn(changes).every((one) => known.includes(one))) return undefined;
    return this.routine.ignoreIn(this.#setting.target, all) ? { ...run, ...(await this.#run(run.before)) } : run;
  }

  /**
   * A job may bill one overdue month of a subscription in each run.
   * This runs the job until one month is left, because with two, a second run would be right to bill again.
   */
  async #lastPeriodOf(first: JourneyRequest): Promise<JourneyRequest> {
    let run = first;
    for (let period = 0; period < PERIODS_MAX; period += 1) {
      const next = await this.#run(run.settled);
      if (next.shape !== first.shape) return { ...first, ...run };
      run = next;
    }
    return first;
  }

  async #run(from: Checkpoint): Promise<JourneyRequest> {
    const own = requestOfJob(this.job);
    const ran = await runJob(this.#setting, this.job, from);
    const { outcome, before, settled, steps } = ran;
    for (const { tables, unnamed = [] } of steps) for (const table of [...tables, ...unnamed]) this.tables.add(table);
    for (const { at, tables } of steps.filter((one) => !one.at.isLate)) {
      const { name = "" } = at.statement ?? {};
      this.statements.add(name);
      if (deletesRows(name)) for (const table of tables) this.deletesFrom.add(table);
    }
    for (const { place, after } of changedRows(before, settled)) if (!after) this.deletesFrom.add(baseNameOf(place));
    if (outcome?.kind !== "responded") this.failure = "it did not end";
    else if (outcome.status >= 400)
      this.failure = `it ended with ${describe(outcome)} (${excerpt(gistOf(outcome.body.text))})`;
    const changes = this.#changes(before, settled);
    const names = { alias: own.route, ...listingOf(own.route, this.#file) };
    const answer = plainAnswerOf(names.givenAnswer);
    const shape = JSON.stringify([own.route, writesIn(changes)]);
    return withEvidence(
      { ...own, ...ran, ...names, answer, changes, shape, after: settled, isScheduled: true, isSigned: false },
      this.#file,
    );
  }
}
