/** Turns what one environment records about a route into entries of the progress file. */

import { shortHash } from "../../core/short-hash.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { Milestone, RouteEntry } from "../../model/run/saved-progress.ts";
import type { JourneyRoute } from "../trials/journey-route.ts";
import type { Describe } from "../trials/progress-notes.ts";
import type { Milestones } from "./milestones.ts";

/**
 * The fields of `RouteFacts` that are not saved in the `facts` of a progress file entry. Some are saved in the entry's
 * `milestones` or `lessons` instead. The others only describe how far this run has come.
 */
const UNSAVED_FACTS = [
  "gaps",
  "pairs",
  "missedTrials",
  "key",
  "notTested",
  "isUnfinished",
  "leftMs",
  "unfinishedObjects",
];

/**
 * Returns a hash of how the route behaves without faults: the shape of the request, its statements, the places that it
 * writes, and the effect of a repeat. A resumed run compares the hashes to see whether saved results are still valid.
 */
export function behaviourOf({ request, run: { facts }, comparison, baselines }: JourneyRoute): string {
  const places = comparison.differences(baselines.trials[0]?.end.changes ?? [], []).map(({ change }) => change.place);
  const statements = request.steps.flatMap(({ at }) => (at.isLate ? [] : (at.statement?.name ?? [])));
  const [written, sent] = [places, statements].map((all) => [...new Set(all)].sort());
  return shortHash(JSON.stringify([request.shape, facts.repeat?.effect, written, sent]));
}

export class RouteSaver {
  readonly milestones: Milestones;
  readonly #route: JourneyRoute;
  readonly #describe: Describe;
  readonly #behaviour: string;
  readonly #baselines = new Set<RouteTrial>();
  /** The JSON that was last saved for each field. */
  readonly #fields = new Map<string, string>();
  readonly #reviewed: Set<string>;

  constructor(route: JourneyRoute, milestones: Milestones, describe: Describe, behaviour: string) {
    this.milestones = milestones;
    this.#route = route;
    this.#describe = describe;
    this.#behaviour = behaviour;
    this.#reviewed = new Set(route.run.trials.map(({ reference }) => reference));
  }

  /**
   * Builds the next entry of the progress file. Returns undefined if the route has no new results (milestones) to save.
   * The exception is the final call (`isLast`), which always returns an entry if the route has earlier entries.
   */
  nextEntry(isLast: boolean): Omit<RouteEntry, "record" | "lessons"> | undefined {
    const { run } = this.#route;
    const milestones = [...this.milestones.ready.splice(0), ...this.#newFailures()];
    if (milestones.length === 0 && !(isLast && this.#fields.size > 0)) return undefined;
    // Save the latest version of each trial, because the run may have added an explanation after the trial ended.
    const current = new Map(run.trials.map((one) => [one.reference, one]));
    const wanted = milestones.flatMap((one) => one.trials.map((trial) => current.get(trial.reference) ?? trial));
    const { facts, trials, ...group } = this.#describe(this.#route, wanted);
    const omitted = group.omitted.filter((note) => !this.milestones.postponedNotes.has(note));
    const described = [...trials];
    const baselines = new Set(this.#route.baselines.trials);
    const newBaselines = [...baselines].filter((one) => !this.#baselines.has(one));
    for (const one of newBaselines) this.#baselines.add(one);
    return {
      type: "route",
      name: run.name,
      behaviour: this.#behaviour,
      group: this.#changesIn("group", { ...group, omitted }),
      facts: this.#changesIn("facts", facts, UNSAVED_FACTS),
      newBaselines,
      discarded: [...this.#baselines].flatMap((one, at) => (baselines.has(one) ? [] : at)),
      milestones: milestones.map((one) => ({ ...one, trials: described.splice(0, one.trials.length) })),
    };
  }

  /**
   * Returns a milestone (results to save) for each newly confirmed failure. A passed trial is saved only after a
   * control run shows that the recorded request still works. A failure need not wait, because confirming it included
   * that check.
   */
  #newFailures(): readonly Milestone[] {
    const { run } = this.#route;
    const fresh = run.trials.filter(({ end, reference }) => end.isSecondPlay && !this.#reviewed.has(reference));
    for (const { reference } of fresh) this.#reviewed.add(reference);
    return fresh
      .filter((second) => run.judge.review(run.record(), second).level === "failure")
      .map((second) => {
        const trials = run.trials.filter(({ words, story }) => words === second.words && story === second.story);
        return { isFailure: true, trials, gaps: [], pairs: [] };
      });
  }

  #changesIn<Fields extends object>(owner: string, fields: Fields, unsaved: readonly string[] = []): Partial<Fields> {
    const changed = Object.entries(fields).filter(([name, value]) => {
      const [id, text] = [`${owner}.${name}`, JSON.stringify(value)];
      return !unsaved.includes(name) && this.#fields.get(id) !== text && this.#fields.set(id, text);
    });
    return Object.fromEntries(changed) as Partial<Fields>;
  }
}
