/**
 * Saves the progress of a journey as it is made, in all of its environments.
 *
 * For example, a run is killed during the phase that injects errors into `POST /orders`.
 *
 * 1. milestones.ts has noted each finished candidate, and route-saver.ts has saved it with its trials and baselines.
 * 2. `--resume` records the test again, and replays the baselines, because database checkpoints are not saved.
 * 3. earlier-routes.ts marks the finished phases as done. The error phase begins again, and skips its finished
 *    candidates.
 * 4. joined-runs.ts adds the earlier trials to the route, as if a parallel environment had played them.
 */

import { bugText } from "../../core/bug.ts";
import { warn } from "../../core/warning.ts";
import type { Event } from "../../model/run/event.ts";
import type { ProgressLog, RouteEntry, RouteLessons } from "../../model/run/saved-progress.ts";
import { PHASES } from "../trials/columns/list.ts";
import { earlierWorkOn } from "../trials/earlier-work.ts";
import type { JourneyRoute, Part } from "../trials/journey-route.ts";
import type { Describe, ProgressNotes } from "../trials/progress-notes.ts";
import type { JourneyRun } from "../trials/schedule/journey-run.ts";
import type { EarlierRoutes } from "./earlier-routes.ts";
import { Milestones } from "./milestones.ts";
import { behaviourOf, RouteSaver } from "./route-saver.ts";

/** How often progress is saved. If Idemproof is killed, it loses the trials since the last save. */
const SAVE_EVERY_MS = 500;
const RAISE_BUDGET = "Each run first records the test and prepares its routes, so raise --budget";
const OF_TRIALS: readonly Event["type"][] = ["invoked", "completed", "fault", "blocked"];

export class JourneyProgress implements ProgressNotes {
  readonly #first: JourneyRun;
  readonly #log: ProgressLog;
  readonly #earlier: EarlierRoutes;
  readonly #environments = new Map<object, Describe>();
  readonly #savers = new Map<JourneyRoute, RouteSaver>();
  readonly #behaviours = new Map<string, string>();
  readonly #events: Event[] = [];
  readonly #timer = setInterval(() => this.#save(false), SAVE_EVERY_MS).unref();
  readonly #stopListening: () => void;
  #isOver = false;
  #hasAdvanced = false;

  constructor(first: JourneyRun, log: ProgressLog, earlier: EarlierRoutes) {
    this.#first = first;
    this.#log = log;
    this.#earlier = earlier;
    this.#stopListening = first.service.journal.listen((event) => {
      if (OF_TRIALS.includes(event.type)) this.#events.push(event);
    });
  }

  addEnvironment(environment: object, describe: Describe): void {
    this.#environments.set(environment, describe);
  }

  addRoute(route: JourneyRoute): void {
    if (route.target !== this.#first.target) return;
    const behaviour = behaviourOf(route);
    this.#behaviours.set(route.run.name, behaviour);
    this.#earlier.adopt(route, behaviour);
  }

  of(route: JourneyRoute): Milestones {
    const known = this.#savers.get(route);
    if (known) return known.milestones;
    const { run, target } = route;
    const describe = this.#environments.get(target);
    if (describe === undefined) throw new Error("an environment must be added before its first trial");
    const milestones = new Milestones(run, this.#first.agenda.listOf(run.name).finishedEarlier);
    earlierWorkOn(run).milestones = milestones;
    this.#savers.set(route, new RouteSaver(route, milestones, describe, this.#behaviours.get(run.name) ?? ""));
    return milestones;
  }

  openParts(route: JourneyRoute, parts: readonly Part[]): readonly Part[] {
    const own = this.of(route);
    return own.openAmong(parts).map((part) => ({
      ...part,
      play: () => own.playPart(part.id, () => part.play().then(() => true)),
      help: (helper) => this.of(helper).playPart(part.id, () => part.help(helper)),
    }));
  }

  afterTurn(environment: object): void {
    for (const [{ run, target }, { milestones }] of this.#savers) {
      if (target !== environment || run.facts.notTested) continue;
      milestones.markLateWrites();
      if (!run.needsControl) milestones.prove();
      milestones.release();
    }
  }

  reopen(name: string): void {
    this.#save(false);
    for (const [{ run }, { milestones }] of this.#savers) if (run.name === name) milestones.discard();
    this.#earlier.reopen(name);
    this.#log.append([{ type: "reopened", name }]);
  }

  /** Saves the final progress. `isDone` is true if all environments have finished, and have waited for late writes. */
  end(isDone: boolean): void {
    if (isDone) for (const { milestones } of this.#savers.values()) milestones.release({ hasWaited: true });
    this.#save(true);
    const { endsAt, bails } = this.#first.service.trialWatch ?? {};
    const isOutOfTime = !isDone && endsAt !== undefined && !bails;
    if (isOutOfTime && !this.#hasAdvanced && this.#log.earlier.count > 0)
      warn(`this run finished no further trial of ${this.#first.name}. ${RAISE_BUDGET}`);
    this.#stop();
  }

  #stop(): void {
    this.#isOver = true;
    clearInterval(this.#timer);
    this.#stopListening();
  }

  #save(isLast: boolean): void {
    if (this.#isOver) return;
    try {
      const entries = [...this.#savers].flatMap(([route, saver], record): RouteEntry | [] => {
        const entry = saver.nextEntry(isLast);
        return entry ? { ...entry, record, lessons: this.#lessonsOf(route) } : [];
      });
      if (entries.length === 0) return;
      this.#hasAdvanced ||= entries.some(({ milestones }) => milestones.some(({ finishes }) => finishes));
      const at = this.#first.service.now();
      this.#log.append([{ type: "events", at, events: this.#events.splice(0) }, ...entries]);
    } catch (error) {
      // After an error, stop saving progress but let the run continue, so that it still reaches a verdict.
      this.#stop();
      warn(bugText(error));
    }
  }

  #lessonsOf(route: JourneyRoute): RouteLessons {
    const { agenda, target } = this.#first;
    const { findings, keptTimes, jobOwner, openings } = agenda.listOf(route.run.name);
    const owner = jobOwner && agenda.nameOf(jobOwner.list);
    return {
      stops: [...findings.stops],
      wrongStops: [...findings.wrongStops],
      opened: PHASES.flatMap((one) => (one.hasOpening && !openings.has(one) ? one.title : [])),
      keptTimes: [...new Set([...keptTimes, ...route.learnt.keptTimes])],
      brokenRules: target.noise.brokenRules.get(route.request.route),
      jobOwner: owner ? { name: owner, route: jobOwner.name } : undefined,
      keyChecks: agenda.keyChecks.savedOf(route),
    };
  }
}
