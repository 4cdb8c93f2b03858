/**
 * Runs the remaining kinds of trials ("phases") on the routes of one recording.
 * Parallel environments may take some of the work.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { ControlLost } from "../../play/clean/control.ts";
import { expiredTokenIn } from "../../play/clean/expired-token.ts";
import { LEFT_BY_QUICK } from "../common-gaps.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";
import { awaitLateWrites, traceLateWrites } from "../late-writes.ts";
import type { ListedPhase } from "../listed-phase.ts";
import { jobOf } from "../own-trials.ts";
import { PHASES, TELLING } from "../phases.ts";
import { isPhaseChosen } from "../untested-phases.ts";
import type { Agenda } from "./agenda.ts";
import { hasStake } from "./route-order.ts";

const LOOK_EVERY_MS = 20;
/** A route that spends longer than this in one phase is postponed, so that the other routes go first. */
const TURN_MS = 15_000;
/** The statuses that suggest an ended session: a refusal, or a redirect to the sign-in page. */
const SIGNED_OUT = [302, 303, 401, 403, 419];

/** The state of the first environment, which all parallel environments share. */
interface Shared {
  readonly agenda: Agenda;
  readonly routes: ReadonlyMap<string, JourneyRoute>;
}

/** How many of its most telling trials a cell gets, before the other cells have had theirs. */
const TELLING_TRIALS = 2;

/** One phase on one route, or only its most telling trials. */
interface Task {
  readonly phase: ListedPhase;
  readonly route: JourneyRoute;
  readonly isTelling: boolean;
}

interface RunOptions {
  /** Of a phase with telling trials, play only those. */
  readonly onlyTelling?: boolean;
  /** Return when other environments have taken all of the remaining work. */
  readonly leavesBusy?: boolean;
}

export class PhaseRunner {
  readonly #agenda: Agenda;
  readonly #shared: Shared;
  readonly #routes: readonly JourneyRoute[];
  readonly #isQuick: boolean;
  #restarts: "none" | "harmless" | "end-sessions" = "none";

  /** The last route whose trials may still cause delayed writes. Undefined once the runner has waited for them. */
  #unawaited: JourneyRoute | undefined;

  constructor(shared: Shared, routes: readonly JourneyRoute[], isQuick: boolean) {
    this.#agenda = shared.agenda;
    this.#shared = shared;
    this.#routes = routes;
    this.#isQuick = isQuick;
  }

  /**
   * Runs the phases on all routes.
   * Resolves when each route has finished them, or its recorded request has stopped working.
   */
  async run(
    phases: readonly ListedPhase[],
    { onlyTelling = false, leavesBusy = false }: RunOptions = {},
  ): Promise<void> {
    const { busy, slow } = this.#agenda;
    let restarted: JourneyRoute | undefined;
    for (;;) {
      const open = this.tasks(phases, onlyTelling);
      const free = open.filter(({ route }) => !busy.has(route.run.name));
      // Stay on the route for which the service was just restarted.
      // Another route would change the in-memory state and force a new restart.
      const next =
        free.find(({ route }) => route === restarted) ??
        free.find(({ route, isTelling }) => isTelling || !slow.has(route.run.name)) ??
        free[0];
      if (this.#unawaited && !next?.phase.awaitsLateWrites) await this.#awaitLateWrites();
      else if (next === undefined) {
        if (leavesBusy || (open.length === 0 && !this.#agenda.reopen())) return;
        await sleep(LOOK_EVERY_MS);
      } else {
        const { route } = next;
        const { name, plays } = route.run;
        const { restartCount } = plays;
        busy.add(name);
        await this.#take(next).finally(() => busy.delete(name));
        if (plays.restartCount > restartCount && !plays.restoring.restarts) restarted = route;
      }
    }
  }

  /** Lists the remaining work in its order: the most telling trials of each cell, and then the whole phases. */
  tasks(phases: readonly ListedPhase[], onlyTelling = false): readonly Task[] {
    const { putsTellingFirst, choice } = this.#agenda;
    const tasksOf = (some: readonly ListedPhase[], isTelling: boolean): readonly Task[] =>
      some.flatMap((phase) => this.#lacking(phase).map((route) => ({ phase, route, isTelling })));
    if (!putsTellingFirst) return tasksOf(phases, false);
    const telling = tasksOf(
      TELLING.filter((one) => phases.includes(one) && isPhaseChosen(one, choice)),
      true,
    )
      .filter(
        ({ phase, route }) => ![phase, phase.situation].some((one) => this.#agenda.toldOn(route.run.name).has(one)),
      )
      .filter(({ route }) => hasStake(route.request));
    // A plain repeat that fails explains the failures of most other trials, so it always goes first.
    const [repeats, rest] = [phases.filter((one) => one === PHASES[0]), phases.filter((one) => one !== PHASES[0])];
    return [...tasksOf(repeats, false), ...telling, ...(onlyTelling ? [] : tasksOf(rest, false))];
  }

  get #all(): readonly JourneyRoute[] {
    return [...this.#shared.routes.values()];
  }

  async #awaitLateWrites(): Promise<void> {
    const route = this.#unawaited;
    this.#unawaited = undefined;
    // No delayed write can be pending if the service restarts before each trial, because a restart cancels its timers.
    if (route === undefined || route.run.facts.notTested || route.run.plays.restoring.restarts) return;
    route.run.plays.tools.stage.trialWatch?.tell("waiting for late writes", "late writes");
    await awaitLateWrites(route.run);
    await this.#traceLateWrites(route);
  }

  #traceLateWrites(route: JourneyRoute): Promise<void> {
    const runs = this.#routes.flatMap(({ run }) => (run.facts.notTested ? [] : run));
    return unlessControlIsLost(route, "search for a late write", () => traceLateWrites(route.run, runs));
  }

  #lacking({ title, needsAllRoutes }: ListedPhase): readonly JourneyRoute[] {
    const agenda = this.#agenda;
    if (needsAllRoutes && !agenda.isSurveyed) return [];
    return this.#routes.filter(
      ({ run }) => !run.facts.notTested && agenda.isPending(run.name) && !agenda.doneOn(run.name).has(title),
    );
  }

  async #take(task: Task): Promise<void> {
    const { phase, route } = task;
    const { run } = route;
    if (this.#isQuick && !phase.isBasic && run.plays.isCostly) run.omitted.add(fewTrials(run.name));
    const { choice } = this.#agenda;
    if (!isPhaseChosen(phase, choice))
      run.noteGap(phase.situation, "partial", `${choice?.only ? "--only" : "--except"} leaves trials out`);
    else if (!this.#gets(phase, route)) run.noteGap(phase.situation, "partial", LEFT_BY_QUICK);
    else if (!(await this.#playSlice(task))) return;
    if (!run.facts.notTested) this.#agenda.doneOn(run.name).add(phase.title);
  }

  /** Plays a task until it is done or its turn is over. Returns whether the route has finished the phase. */
  async #playSlice({ phase, route, isTelling }: Task): Promise<boolean> {
    const [{ run, request }, { title, telling }] = [route, phase];
    const { trialWatch, state } = run.plays.tools.stage;
    const { slow, costs, busy } = this.#agenda;
    trialWatch?.tell(`${title}: ${run.name}`, title);
    const before = { at: performance.now(), plays: state.trialPlans.size, trials: run.trials.length };
    const part = isTelling && telling !== true ? telling : undefined;
    const slice = isTelling
      ? { title, trials: TELLING_TRIALS, isPart: part !== undefined }
      : { title, ms: this.#turnMsOf(phase, route) };
    let isDone = true;
    const play: Phase = async (...given) => {
      isDone = await run.turn.take(slice, () => (part ?? phase.play)(...given));
    };
    await (phase.restarts ? this.#playWithRestarts({ ...phase, play }, route) : this.#play({ ...phase, play }, route));
    costs.note(phase, request.onceBy !== undefined, {
      ms: performance.now() - before.at,
      plays: state.trialPlans.size - before.plays,
      isDone,
      atWork: busy.size,
    });
    if (isTelling) this.#agenda.toldOn(run.name).add(run.trials.length > before.trials ? phase.situation : phase);
    else if (!isDone) slow.add(run.name);
    if (phase.awaitsLateWrites) this.#unawaited = route;
    await this.#traceLateWrites(route);
    return isDone;
  }

  /**
   * Returns how long a route may run before it yields to the others.
   * A route that needed a restart never yields, since it would need another one.
   */
  #turnMsOf({ restarts }: ListedPhase, { run }: JourneyRoute): number {
    const isAlone = this.#routes.length === 1 && this.#agenda.isSurveyed;
    const keepsTurn = restarts || isAlone || run.plays.restartCount > 0;
    return keepsTurn || this.#agenda.slow.has(run.name) ? Infinity : TURN_MS;
  }

  #gets({ isBasic }: ListedPhase, { run }: JourneyRoute): boolean {
    return isBasic || !this.#isQuick || !(run.writesOnlyRecords || run.plays.isCostly);
  }

  async #playWithRestarts(phase: ListedPhase, route: JourneyRoute): Promise<void> {
    const { run } = route;
    if (this.#restarts === "none") {
      // Check all recorded requests before the first kill,
      // so that an expired token is not mistaken for a session lost in the restart.
      for (const one of this.#lacking(phase).filter((other) => this.#gets(phase, other)))
        await unlessControlIsLost(one, "last clean play", () => one.run.control());
      this.#restarts = "harmless";
    }
    if (run.facts.notTested) return;
    if (this.#restarts === "harmless" || (await run.plays.control())) {
      await this.#play(phase, route);
      if (!run.facts.notTested || expiredTokenIn(route.request.request)) return;
    }
    // Restarts break this request, and would do so after a new recording too.
    // Mark only this scorecard cell, and keep the route's other results.
    delete run.facts.notTested;
    this.#restarts = "end-sessions";
    const [{ status } = { status: 0 }] = run.plays.lastControl?.end.responses ?? [];
    const isSignedOut = SIGNED_OUT.includes(status);
    const isPromised = route.request.onceBy !== undefined || status === 0 || status >= 500;
    const reason = `after a restart, the service no longer accepts the recorded requests. Keep its sessions and other state in a store`;
    run.noteGap(phase.situation, isPromised && !isSignedOut ? "undecided" : "limit", reason);
  }

  async #play(phase: ListedPhase, route: JourneyRoute): Promise<void> {
    const { run } = route;
    const extent = { isQuick: this.#isQuick, triesJob: !this.#isQuick || (await this.#isFirstWithJob(phase, route)) };
    await unlessControlIsLost(route, phase.title, () => run.controlled(() => phase.play(route, extent, this.#all)));
    if (!extent.triesJob && phase.hasFaultsInJob && (await run.plays.of([run.name])).points.some(({ at }) => at.isLate))
      run.noteGap(phase.situation, "partial", "--quick tests its job only on another route that starts the same job");
  }

  async #isFirstWithJob(phase: ListedPhase, route: JourneyRoute): Promise<boolean> {
    const job = await jobOf(route.run);
    for (const one of this.#all.slice(
      0,
      this.#all.findIndex(({ run }) => run.name === route.run.name),
    ))
      if (canTestJob(one) && (await jobOf(one.run)) === job && this.#gets(phase, one)) return false;
    return true;
  }
}

async function unlessControlIsLost({ run }: JourneyRoute, title: string, work: () => Promise<unknown>): Promise<void> {
  const [{ length }, gapCount, { pairs = [] }] = [run.trials, run.gaps.length, run.facts];
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ControlLost)) throw error;
    // The recorded request no longer works, so discard the new trials.
    // Keep the reruns that confirm a failure: the request was checked right before each.
    run.trials = run.trials.filter(({ end }, at) => at < length || end.isSecondPlay);
    run.gaps.length = gapCount;
    run.facts.pairs = pairs;
    run.findings.finishedPairs.clear();
    run.facts.notTested = `during the ${title}, ${error.message}`;
  }
}

function fewTrials(route: string): string {
  return `${route} needs a slow restart for its plays, and seems to be an installer or a sign-in. So --quick gave it no errors and kills, and few races`;
}

/** A failed repeat explains the later failures of its route, and so may hide those of the job. */
function canTestJob({ run }: JourneyRoute): boolean {
  return !run.facts.notTested && !run.hasFailed("repeat");
}
