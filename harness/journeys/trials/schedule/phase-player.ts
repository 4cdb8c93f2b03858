/** Plays one turn of a phase on a route, and keeps its trials only if the recorded request still works. */

import { END_IT } from "../../../service/stores/open-transaction.ts";
import { ControlLost } from "../../play/baselines/control.ts";
import { expiredTokenIn } from "../../play/baselines/expired-token.ts";
import type { CandidateName } from "../../play/candidate-log.ts";
import { SignedOut } from "../../play/service/sign-ins.ts";
import { reasonAfter } from "../../play/trouble.ts";
import { LEFT_BY_QUICK } from "../columns/common-gaps.ts";
import { PHASES } from "../columns/list.ts";
import { noteLife } from "../experiments/life/key-life.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { Agenda, Task } from "./agenda.ts";
import { isPhaseChosen, whyUnchosen } from "./chosen-phases.ts";
import { gets, jobOwnerOf, type Listing } from "./derive-list.ts";
import { traceLateWrites } from "./late-writes.ts";
import { playSlice } from "./phase-slice.ts";
import { keepsSessions, survivesRestarts } from "./restart-recovery.ts";

/** The statuses that suggest an ended session: a refusal, or a redirect to the sign-in page. */
const SIGNED_OUT = [302, 303, 401, 403, 419];

type Mark = ReturnType<typeof markOf>;

export class PhasePlayer {
  readonly #agenda: Agenda;
  readonly #shared: Listing;
  readonly #routes: readonly JourneyRoute[];
  readonly #isQuick: boolean;
  /** For each route: the finished phases that still need a control run, and its state before them. */
  readonly #unchecked = new Map<JourneyRoute, { readonly titles: readonly string[]; readonly before: Mark }>();
  #restarts: "none" | "harmless" | "end-sessions" = "none";

  constructor(shared: Listing, routes: readonly JourneyRoute[], isQuick: boolean) {
    this.#agenda = shared.agenda;
    this.#shared = shared;
    this.#routes = routes;
    this.#isQuick = isQuick;
  }

  async play(task: Task): Promise<void> {
    const { phase, route } = task;
    const { run, plays, target } = route;
    if (this.#isQuick && !phase.isBasic && plays.isCostly) run.omitted.add(fewTrials(run.name));
    const [{ choice }, list] = [this.#agenda, this.#agenda.listOf(run.name)];
    const [{ generation }, before] = [list, markOf(route)];
    const milestones = this.#agenda.progress?.of(route);
    milestones?.beginTurn(phase);
    let isDone = true;
    // If `--only` or `--except` skips the phase, record that reason with a low priority. If the scorecard cell is also
    // untested for another reason, it shows the other reason.
    if (!isPhaseChosen(phase, choice)) run.candidates.list(candidateOf(phase), whyUnchosen(phase, choice));
    else if (!gets(route, phase, this.#isQuick)) run.candidates.leaveOpen(candidateOf(phase), LEFT_BY_QUICK);
    else isDone = await this.#playTurn(task);
    if (isDone && !run.facts.notTested && list.generation === generation) list.done.add(phase.title);
    milestones?.endTurn(list.done.has(phase.title));
    this.#agenda.progress?.afterTurn(target);
    const { titles = [], before: first = before } = this.#unchecked.get(route) ?? {};
    if (run.needsControl && !run.facts.notTested)
      this.#unchecked.set(route, { titles: [...titles, phase.title], before: first });
    else this.#unchecked.delete(route);
  }

  /** Runs the control that the latest phases have left to a later one. Call this before other work begins. */
  async control(route: JourneyRoute): Promise<void> {
    const title = this.#unchecked.get(route)?.titles.at(-1);
    if (title === undefined) return;
    await this.#unlessControlIsLost(route, title, () => route.run.control());
    this.#unchecked.delete(route);
    await this.traceLateWrites(route);
  }

  /** Plays one part of a phase that another environment has begun. It counts only if the request still works after it. */
  async help(task: Task): Promise<void> {
    const { phase, route } = task;
    const { run, service } = route;
    const [begun, stopClock] = [this.#agenda.listOf(run.name).workOn(phase), this.#startClock(task)];
    service.trialWatch?.tell(`${phase.title}: ${run.name}`, phase.title);
    const slice = { title: `a part of ${phase.title}`, isOver: () => false, onTrial: () => (begun.trials += 1) };
    this.#shareFacts(route);
    this.#agenda.progress?.of(route).beginTurn(phase);
    await begun.parts.lend(async (part) => {
      let isDone = false;
      const work = async () => void (await run.turn.take(slice, async () => (isDone = await part.help(route))));
      await this.#unlessControlIsLost(route, phase.title, () => run.controlled(work, { isLast: () => false }));
      this.#shareFacts(route);
      return isDone && !run.facts.notTested;
    });
    this.#agenda.progress?.of(route).endTurn(false);
    stopClock();
    await this.traceLateWrites(route);
  }

  async traceLateWrites(route: JourneyRoute): Promise<void> {
    const runs = this.#routes.flatMap(({ run }) => (run.facts.notTested ? [] : run));
    this.#agenda.progress?.of(route).mark();
    await this.#unlessControlIsLost(route, "search for a late write", () => traceLateWrites(route.run, runs));
    this.#agenda.progress?.afterTurn(route.target);
  }

  /** Returns whether the route has finished the phase. */
  async #playTurn(task: Task): Promise<boolean> {
    const { phase, route } = task;
    const { run, service, target } = route;
    const [{ costs }, list] = [this.#agenda, this.#agenda.listOf(run.name)];
    const [begun, stopClock, hasTrials] = [list.workOn(phase), this.#startClock(task), list.sizes.get(phase) !== 0];
    if (hasTrials) service.trialWatch?.tell(`${phase.title}: ${run.name}`, phase.title);
    Object.assign(begun, { by: target, since: performance.now() });
    const wasOpening = list.openings.has(phase);
    this.#shareFacts(route);
    let isDone = true;
    const play = async (): Promise<void> => {
      const extent = { isQuick: this.#isQuick, triesJob: await this.#triesJob(task) };
      const isLast = (): boolean =>
        isDone && PHASES.every((one) => one === phase || list.done.has(one.title) || !list.sizes.get(one));
      // The cell gets no tick before its next phase has ended. Only a control right after a kill can blame the restart.
      const mayWait = (): boolean =>
        isDone && !phase.restarts && list.openIn(phase.situation).some((one) => one !== phase && list.sizes.get(one));
      const work = async (): Promise<void> => {
        const { length } = target.state.blockedReads;
        isDone = await playSlice(this.#shared, task, extent).catch((error: unknown) => {
          run.candidates.leaveOpen(candidateOf(phase), reasonAfter(error, target), { blocksPass: true });
          return true;
        });
        // Only a trial can fail for such a lock, but it may also have spoiled an experiment.
        const blocked = target.state.blockedReads[length];
        const reason = `the service left a transaction or a lock open in ${blocked}, and had to be restarted. ${END_IT}`;
        if (blocked !== undefined) run.candidates.leaveOpen(candidateOf(phase), reason, { blocksPass: true });
      };
      await this.#unlessControlIsLost(route, phase.title, () => run.controlled(work, { hasTrials, isLast, mayWait }));
    };
    await (phase.restarts && hasTrials ? this.#withRestarts(task, play) : play());
    this.#shareFacts(route);
    stopClock();
    const hasOpened = wasOpening && !list.openings.has(phase);
    // Only the environment that began a phase may continue it. Lift that restriction when the phase is done. If it has
    // independent parts, lift it already after the first round of trials, because any environment can play the rest.
    if (isDone || (hasOpened && phase.hasParts && begun.postponed.length === 0)) begun.by = undefined;
    Object.assign(begun, { since: undefined, turns: hasOpened ? 0 : begun.turns + 1 });
    if (isDone && hasTrials) costs.noteFinished(list, phase);
    await this.traceLateWrites(route);
    return isDone;
  }

  /** Returns the function that adds the time since now to the phase, and to the costs. */
  #startClock({ phase, route: { service, name } }: Task): () => void {
    const [agenda, list] = [this.#agenda, this.#agenda.listOf(name)];
    const { trialPlans } = service.state;
    const [begun, from, { size }] = [list.workOn(phase), performance.now(), trialPlans];
    return () => {
      const ms = performance.now() - from;
      begun.ms += ms;
      if (!phase.restarts) list.notePlays(trialPlans.size - size, ms);
      agenda.costs.noteTurn(ms, agenda.atWork);
    };
  }

  /** A phase needs what the earlier ones have learned about old timestamps, in whichever environment they ran. */
  #shareFacts(route: JourneyRoute): void {
    const { name, facts } = route.run;
    const { keptTimes } = this.#agenda.listOf(name);
    for (const site of route.learnt.keptTimes) keptTimes.add(site);
    route.learnt.keptTimes = new Set(keptTimes);
    const { forgotten } = this.#shared.routes.get(name)?.run.facts.keyLife ?? {};
    if (forgotten && !facts.keyLife?.forgotten) noteLife(route, { forgotten });
  }

  async #triesJob({ phase, route }: Task): Promise<boolean> {
    const owner = this.#isQuick ? await jobOwnerOf(route, [...this.#shared.routes.values()]) : undefined;
    if (owner === undefined) return true;
    const [list, theirs] = [this.#agenda.listOf(route.run.name), this.#agenda.listOf(owner.run.name)];
    if (phase.testsJob) list.jobOwner = { name: owner.request.route, list: theirs };
    // This route's ticks wait for the trials of its job.
    theirs.weight = Math.max(theirs.weight, list.weight);
    theirs.isLast &&= list.isLast;
    return false;
  }

  async #withRestarts({ phase, route }: Task, play: () => Promise<void>): Promise<void> {
    const { run, controlRuns, target } = route;
    if (this.#restarts === "none") {
      // Check the recorded requests first, so that an expired token is not mistaken for a session lost in the restart.
      // If the first kill may end all sessions, this is the last chance for the other routes too.
      const isFirstKill = !survivesRestarts(this.#routes);
      const waits = (one: JourneyRoute): boolean =>
        !one.run.facts.notTested && this.#agenda.listOf(one.run.name).needs(phase) && gets(one, phase, this.#isQuick);
      for (const one of isFirstKill ? this.#routes.filter(waits) : [route])
        await this.#unlessControlIsLost(one, "last baseline", () => one.run.control());
      if (isFirstKill) this.#restarts = (await keepsSessions(this.#routes.filter(waits))) ? "harmless" : "end-sessions";
    }
    if (run.facts.notTested) return;
    if (this.#restarts !== "end-sessions" || (await controlRuns.passes())) {
      await play();
      if (!run.facts.notTested || expiredTokenIn(route.request.request)) return;
    }
    // Restarts break this request, and would do so after a new recording too.
    // Mark only this scorecard cell, and keep the route's other results.
    delete run.facts.notTested;
    this.#restarts = "end-sessions";
    target.hasMemory = true;
    const [{ status } = { status: 0 }] = controlRuns.latest?.end.responses ?? [];
    const isSignedOut = target.signIns.isOn || SIGNED_OUT.includes(status);
    const isPromised = route.request.onceBy !== undefined || status === 0 || status >= 500;
    const reason = `after a restart, the service no longer accepts the recorded requests. Keep its sessions and other state in a store`;
    run.candidates.leaveOpen(candidateOf(phase), reason, { blocksPass: isPromised && !isSignedOut });
  }

  async #unlessControlIsLost(route: JourneyRoute, title: string, work: () => Promise<unknown>): Promise<void> {
    const { run, target } = route;
    const { titles = [], before: { trialCount, gapCount, pairs } = markOf(route) } = this.#unchecked.get(route) ?? {};
    try {
      await work();
    } catch (error) {
      const isLost = error instanceof ControlLost || error instanceof SignedOut;
      const reason = isLost ? error.message : reasonAfter(error, target);
      // The recorded request no longer works, so discard the new trials.
      // Keep the reruns that confirm a failure: the request was checked right before each.
      run.trials = run.trials.filter(({ end }, at) => at < trialCount || end.isSecondPlay);
      run.gaps.length = gapCount;
      run.facts.pairs = pairs;
      run.facts.notTested = `during the ${title}, ${reason}`;
      const list = this.#agenda.listOf(run.name);
      this.#agenda.progress?.of(route).discard();
      list.undo(titles);
      this.#unchecked.delete(route);
      run.needsControl = false;
      list.release(target);
    }
  }
}

/** Returns the name under which the scorecard lists a skipped phase. One entry stands for all of the phase's trials. */
function candidateOf({ situation, title }: Task["phase"]): CandidateName {
  return { situation, id: title };
}

function markOf({ run: { trials, gaps, facts } }: JourneyRoute) {
  return { trialCount: trials.length, gapCount: gaps.length, pairs: facts.pairs ?? [] };
}

function fewTrials(route: string): string {
  return `${route} needs a slow restart for its plays, and seems to be an installer or a sign-in. So --quick gave it no errors and kills, and few races`;
}
