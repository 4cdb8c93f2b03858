/** Connects the journeys of a run with its progress file. It does nothing if the run has no such file. */

import { addAbortListener } from "node:events";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { ProgressLog } from "../../model/run/saved-progress.ts";
import type { TrialTraces } from "../../service/trace/trial-traces.ts";
import type { JourneyContext } from "../journey-context.ts";
import { withQuestionedLines } from "../trials/columns/retry/journey-lines.ts";
import type { KeyChecks } from "../trials/keys/key-checks.ts";
import { Agenda } from "../trials/schedule/agenda.ts";
import type { JourneyRun } from "../trials/schedule/journey-run.ts";
import { recordOf } from "../trials/schedule/route-record.ts";
import { EarlierRoutes } from "./earlier-routes.ts";
import { withCurrentScripts } from "./earlier-scripts.ts";
import { JourneyProgress } from "./journey-progress.ts";

/** Saves the final progress of a journey. Returns this run's routes (`own`), with the trials of earlier runs added. */
type EndJourney = (own: readonly RouteGroup[], isDone: boolean) => readonly RouteGroup[];

/**
 * The progress files that this process has already used. A run that starts its journeys over must play all trials
 * again, so it ignores these files.
 */
const usedLogs = new WeakSet<ProgressLog>();

export class ResumedRun implements Disposable {
  readonly #service: JourneyContext;
  readonly #log: ProgressLog | undefined;
  /** The journeys that have results from earlier runs, and that this run has not yet begun. */
  readonly #waiting: Set<string>;
  readonly #listener: Disposable;

  constructor(service: JourneyContext, keyChecks: KeyChecks) {
    const { journal, signal, progressLog, now } = service;
    this.#service = service;
    this.#log = progressLog && !usedLogs.has(progressLog) ? progressLog : undefined;
    if (progressLog) usedLogs.add(progressLog);
    const { routes = [], events = [] } = this.#log?.earlier ?? {};
    for (const { name, lessons } of routes) if (lessons.keyChecks) keyChecks.adopt(name, lessons.keyChecks);
    for (const event of events) journal.record(event);
    this.#waiting = new Set(routes.map(({ journey }) => journey));
    this.#listener = addAbortListener(signal, () => {
      for (const name of this.#waiting)
        for (const group of this.#routesOf(name, new Agenda(keyChecks, undefined)).addedTo([], false))
          journal.record({ type: "related", at: now(), scenario: service.scenario, group });
    });
  }

  begin(journey: JourneyRun, traces: TrialTraces): EndJourney {
    if (this.#log === undefined) return (own) => own;
    this.#waiting.delete(journey.name);
    const earlier = this.#routesOf(journey.name, journey.agenda);
    const progress = new JourneyProgress(journey, this.#log, earlier);
    progress.addEnvironment(journey.target, (route, only) => {
      const group = traces.addedTo(recordOf(journey, route, true, only));
      const { source } = withQuestionedLines(route.run.record(), route).facts;
      return source ? { ...group, facts: { ...group.facts, source } } : group;
    });
    journey.agenda.progress = progress;
    return (own, isDone) => {
      progress.end(isDone);
      return earlier.addedTo(own, isDone).map((one) => withCurrentScripts(one, journey.routes.get(one.name)));
    };
  }

  [Symbol.dispose](): void {
    this.#listener[Symbol.dispose]();
  }

  #routesOf(journey: string, agenda: Agenda): EarlierRoutes {
    const routes = this.#log?.earlier.routes.filter((one) => one.journey === journey) ?? [];
    return new EarlierRoutes(routes, agenda, this.#service);
  }
}
