/** Groups the entries of a progress file by route. */

import type { Event } from "../../model/run/event.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type {
  EarlierRecord,
  EarlierRoute,
  EarlierRuns,
  Milestone,
  ProgressEntry,
  RouteEntry,
  RouteLessons,
} from "../../model/run/saved-progress.ts";
import { eventsOf, lastAttemptIn } from "./earlier-events.ts";

export interface SavedRecord {
  readonly behaviour: string;
  /** The route's saved data. Its `trials` list holds only the baselines: the runs without a repeat, race, or fault. */
  group: RouteGroup;
  readonly discarded: readonly number[];
  milestones: readonly Milestone[];
}

export interface SavedRoute {
  readonly journey: string;
  readonly route: string;
  readonly records: Map<string, SavedRecord>;
  readonly lessons: RouteLessons;
}

export class SavedRoutes {
  readonly byName = new Map<string, SavedRoute>();
  readonly #events: (readonly Event[])[] = [];
  #ranCalls: readonly number[] = [];
  #runs = 0;
  #lastAt = 0;

  beginRun(): void {
    this.#runs += 1;
  }

  add(entry: ProgressEntry): void {
    switch (entry.type) {
      case "route":
        this.#addRoute(entry);
        return;
      case "reopened":
        for (const record of this.byName.get(entry.name)?.records.values() ?? [])
          record.milestones = record.milestones.filter(({ isFailure }) => isFailure);
        return;
      case "calls":
        this.#ranCalls = entry.ran;
        return;
      case "events":
        this.#events.push(entry.events);
        this.#lastAt = Math.max(this.#lastAt, entry.at);
        return;
      default:
        throw new Error("it has an unknown entry");
    }
  }

  get earlier(): EarlierRuns {
    const routes = [...this.byName].map(([name, { journey, lessons, records }]): EarlierRoute => {
      const all = [...records.values()];
      return { name, journey, lessons, records: all.map((one) => earlierRecordOf(one, all)) };
    });
    const events = this.#events.flat();
    return {
      count: this.#runs,
      routes,
      events: eventsOf(routes, events),
      lastAt: this.#lastAt,
      lastAttempt: lastAttemptIn(events),
      ranCalls: this.#ranCalls,
    };
  }

  #addRoute(entry: RouteEntry): void {
    const { name, behaviour, discarded, lessons } = entry;
    const records = this.byName.get(name)?.records ?? new Map<string, SavedRecord>();
    const id = `${this.#runs} ${entry.record}`;
    const { group: known, milestones = [] } = records.get(id) ?? {};
    const facts = { ...known?.facts, ...entry.facts };
    const trials: readonly RouteTrial[] = [...(known?.trials ?? []), ...entry.newBaselines];
    const group = { ...known, ...entry.group, facts, trials } as RouteGroup;
    records.set(id, { behaviour, group, discarded, milestones: [...milestones, ...entry.milestones] });
    this.byName.set(name, { journey: group.facts.journey, route: group.facts.route, records, lessons });
  }
}

/**
 * Keeps only the finished work from a route's saved results. The resumed run repeats each phase (one kind of trial)
 * that was not finished.
 */
function earlierRecordOf(record: SavedRecord, all: readonly SavedRecord[]): EarlierRecord {
  const { behaviour, group, discarded, milestones } = record;
  const alike = all.filter((one) => one.behaviour === behaviour);
  const saved = new Set(alike.flatMap((one) => one.milestones.map(({ finishes }) => finishes)));
  const finished = new Map(
    milestones.flatMap(({ finishes, result, needs = [] }) =>
      finishes !== undefined && needs.every((part) => saved.has(part)) ? [[finishes, result] as const] : [],
    ),
  );
  const kept = milestones.filter(
    ({ finishes, part = "", phase }) => !phase || finished.has(phase) || finished.has(finishes ?? part),
  );
  const trials = new Map(kept.flatMap((one) => one.trials).map((one) => [one.reference, one]));
  const facts = { ...group.facts, gaps: kept.flatMap(({ gaps }) => gaps), pairs: kept.flatMap(({ pairs }) => pairs) };
  const baselines = group.trials.filter((_, at) => !discarded.includes(at));
  return {
    behaviour,
    group: { ...group, facts, trials: [...baselines, ...trials.values()] },
    hasFailure: kept.some(({ isFailure }) => isFailure),
    finished,
  };
}
