/** Works through the agenda in one environment. Other environments may take some of the work. */

import { setTimeout as sleep } from "node:timers/promises";
import { LATE_WRITE_MS } from "../../play/background/stray-writes.ts";
import { PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { Agenda, Task } from "./agenda.ts";
import type { Listing } from "./derive-list.ts";
import { awaitLateWrites } from "./late-writes.ts";
import { PhasePlayer } from "./phase-player.ts";
import { survivesRestarts } from "./restart-recovery.ts";

const LOOK_EVERY_MS = 20;
/** A shorter phase gains nothing from a helper, who needs control runs, and may wait for late writes. */
const HELP_MS_MIN = 2 * LATE_WRITE_MS;

type Wish = (task: Task) => boolean;

export class PhaseRunner {
  readonly #agenda: Agenda;
  readonly #shared: Listing;
  readonly #routes: readonly JourneyRoute[];
  readonly #player: PhasePlayer;
  /** The last route whose trials may still cause delayed writes. Undefined once the runner has waited for them. */
  #unawaited: JourneyRoute | undefined;
  /** The route for which the service was restarted. Another route would change the in-memory state again. */
  #restarted: JourneyRoute | undefined;

  constructor(shared: Listing, routes: readonly JourneyRoute[], isQuick: boolean) {
    this.#agenda = shared.agenda;
    this.#shared = shared;
    this.#routes = routes;
    this.#player = new PhasePlayer(shared, routes, isQuick);
  }

  /** Resolves when each route has finished its lists, or its recorded request has stopped working. */
  async run(): Promise<void> {
    const isOpen = (route: JourneyRoute): boolean =>
      !route.run.facts.notTested &&
      PHASES.some((phase) => this.#agenda.listOf(route.run.name).needs(phase) && this.#mayRun(phase, route));
    for (;;) {
      await this.runFree(() => true);
      this.#agenda.selectMore?.();
      const isHelped = this.#routes.some(({ run }) => this.#agenda.listOf(run.name).helpers > 0);
      if (!isHelped && !this.#routes.some(isOpen) && !this.#agenda.reopen()) return;
      await sleep(LOOK_EVERY_MS, undefined, { signal: this.#routes[0]?.service.signal });
    }
  }

  /** Plays the wanted tasks until none of them is free. */
  async runFree(isWanted: Wish): Promise<void> {
    while (await this.step(this.#agenda.ordered(this.freeTasks(this.#routes).filter(isWanted))[0], isWanted));
  }

  /** Lists the tasks on these routes that this environment may begin now. */
  freeTasks(routes: readonly JourneyRoute[], environment?: object): readonly Task[] {
    const agenda = this.#agenda;
    return routes.flatMap((route) => {
      const { name, facts } = route.run;
      const [list, own] = [agenda.listOf(name), environment ?? route.target];
      const mayHelp = !facts.notTested && !route.plays.restoring.restarts;
      const long = list.sharedWith(own).filter((phase) => mayHelp && agenda.leftMsOf(name, [phase]) > HELP_MS_MIN);
      return [
        ...list.ready.map((phase) => ({ phase, route })).filter((task) => this.#isFree(task, own)),
        ...long.map((phase) => ({ phase, route, isHelp: true as const })),
      ];
    });
  }

  /** Plays one turn of the best task, unless other work must come between. Returns false if there was nothing to do. */
  async step(best: Task | undefined, isWanted: Wish): Promise<boolean> {
    const task = this.#followUp(best, isWanted) ?? best;
    const playsTrials = task && this.#agenda.listOf(task.route.run.name).sizes.get(task.phase) !== 0;
    if (this.#unawaited && (!task || (playsTrials && !task.phase.awaitsLateWrites))) await this.#awaitLateWrites();
    else if (task) await (task.isHelp ? this.#help(task) : this.#take(task, isWanted));
    else return false;
    this.#agenda.selectMore?.();
    return true;
  }

  /** Plays a whole phase, whatever its place in the agenda. */
  async playWhole(task: Task): Promise<void> {
    const { run } = task.route;
    while (!run.facts.notTested && !this.#agenda.doneOn(run.name).has(task.phase.title))
      await this.#take(task, () => false);
    await this.#awaitLateWrites();
  }

  /** A restart may end the sessions that the other trials need. */
  #mayRun(phase: ListedPhase, { run }: JourneyRoute): boolean {
    const agenda = this.#agenda;
    if (!phase.restarts || agenda.isLastRound || agenda.listOf(run.name).sizes.get(phase) === 0) return true;
    return agenda.isSurveyed && survivesRestarts([...this.#shared.routes.values(), ...this.#routes]);
  }

  #isFree({ phase, route }: Task, environment: object = route.target): boolean {
    const list = this.#agenda.listOf(route.run.name);
    const { by, parts } = list.workOn(phase);
    return (
      !route.run.facts.notTested &&
      list.sizes.size > 0 &&
      this.#mayRun(phase, route) &&
      (this.#agenda.isSurveyed || !phase.needsAllRoutes || list.sizes.get(phase) === 0) &&
      (by === undefined || (by === environment && !parts.isBlocked))
    );
  }

  /** While a control run is due, the next phases of the cell follow at once, so that all of them share one. */
  async #take(first: Task, isWanted: Wish): Promise<void> {
    const [{ route }, { situation }] = [first, first.phase];
    const list = this.#agenda.listOf(route.run.name);
    const stage = this.#agenda.stageOf(first);
    const next = (): Task | undefined => {
      if (!route.run.needsControl || this.#unawaited) return undefined;
      return list
        .openIn(situation)
        .map((phase) => ({ phase, route }))
        .find(
          (task) =>
            list.isDue(task.phase) && this.#isFree(task) && isWanted(task) && this.#agenda.stageOf(task) <= stage,
        );
    };
    list.busy.add(situation);
    try {
      for (let task: Task | undefined = first; task; task = next()) await this.#playTurn(task);
      await this.#player.control(route);
    } finally {
      list.busy.delete(situation);
    }
  }

  async #help(task: Task): Promise<void> {
    const list = this.#agenda.listOf(task.route.run.name);
    list.helpers += 1;
    await this.#playTurn(task).finally(() => (list.helpers -= 1));
  }

  async #playTurn(task: Task): Promise<void> {
    const { name, plays } = task.route;
    const [restartCount, list] = [plays.restartCount, this.#agenda.listOf(name)];
    const { trials, isParked } = list.workOn(task.phase);
    await (task.isHelp ? this.#player.help(task) : this.#player.play(task));
    const hasPlayed = task.isHelp || isParked || list.workOn(task.phase).trials > trials;
    if (task.phase.awaitsLateWrites && hasPlayed) this.#unawaited = task.route;
    if (plays.restartCount > restartCount && !plays.restoring.restarts) this.#restarted = task.route;
  }

  /** Finds a task that would cost a restart or another wait if it came later. */
  #followUp(best: Task | undefined, isWanted: Wish): Task | undefined {
    const agenda = this.#agenda;
    const tasksOn = (routes: readonly JourneyRoute[]) => agenda.ordered(this.freeTasks(routes).filter(isWanted));
    const [same] = this.#restarted ? tasksOn([this.#restarted]) : [];
    if (same || !this.#unawaited || best?.phase.awaitsLateWrites) return same;
    const isShort = ({ phase, route }: Task): boolean => agenda.leftMsOf(route.run.name, [phase]) < 2 * LATE_WRITE_MS;
    const isOpening = best !== undefined && agenda.listOf(best.route.run.name).openings.has(best.phase);
    return isOpening ? undefined : tasksOn(this.#routes).find((task) => task.phase.awaitsLateWrites && isShort(task));
  }

  async #awaitLateWrites(): Promise<void> {
    const route = this.#unawaited;
    this.#unawaited = undefined;
    // No delayed write can be pending if the service restarts before each trial, because a restart cancels its timers.
    if (route === undefined || route.run.facts.notTested || route.plays.restoring.restarts) return;
    route.service.trialWatch?.tell("waiting for late writes", "late writes");
    await awaitLateWrites(route.run);
    await this.#player.traceLateWrites(route);
  }
}
