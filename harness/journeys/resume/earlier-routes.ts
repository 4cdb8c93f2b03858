/** Reuses the work that earlier runs have finished on the routes of one journey. */

import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { joinedMeasures } from "../../model/run/route-measures.ts";
import type { EarlierRecord, EarlierRoute } from "../../model/run/saved-progress.ts";
import type { JourneyContext } from "../journey-context.ts";
import type { RouteRun } from "../play/route-run.ts";
import { PHASES } from "../trials/columns/list.ts";
import { earlierWorkOn } from "../trials/earlier-work.ts";
import type { JourneyRoute } from "../trials/journey-route.ts";
import type { Agenda } from "../trials/schedule/agenda.ts";
import { failedJobCells, gapInWords, unfinishedCells } from "../trials/schedule/open-cells.ts";
import { joinedRuns } from "./joined-runs.ts";

export class EarlierRoutes {
  readonly #routes: ReadonlyMap<string, EarlierRoute>;
  readonly #agenda: Agenda;
  readonly #service: JourneyContext;
  /** For each route whose baseline this run has played: the saved results of earlier runs that are still valid. */
  readonly #adopted = new Map<string, ReadonlySet<EarlierRecord>>();
  readonly #reopened = new Set<string>();

  constructor(routes: readonly EarlierRoute[], agenda: Agenda, service: JourneyContext) {
    this.#routes = new Map(routes.map((one) => [one.name, one]));
    this.#agenda = agenda;
    this.#service = service;
  }

  /**
   * Reuses the results that earlier runs have saved for a route. Call this after the route's baseline has run.
   * `behaviour` describes that baseline. If an earlier run saw a different behaviour, its saved results are kept only
   * if they contain a failure.
   */
  adopt({ run, request, target }: JourneyRoute, behaviour: string): void {
    const earlier = this.#routes.get(run.name);
    if (earlier === undefined) return;
    const known = this.#adopted.get(run.name) ?? new Set();
    const alike = earlier.records.filter((one) => one.behaviour === behaviour);
    const kept = earlier.records.filter((one) => known.has(one) || alike.includes(one) || one.hasFailure);
    this.#adopted.set(run.name, new Set(kept));
    earlierWorkOn(run).groups = kept.map(({ group }) => group);
    // Later phases need what earlier runs have measured, such as the lifetime of the key.
    for (const { group } of alike.toReversed()) Object.assign(run.facts, joinedMeasures(group.facts, run.facts));
    if (alike.length === 0 || this.#reopened.has(run.name)) return;
    this.#markFinished(earlier, alike);
    const { brokenRules } = earlier.lessons;
    if (brokenRules) target.noise.brokenRules.set(request.route, brokenRules);
    for (const { group, hasFailure } of alike.filter((one) => !known.has(one))) {
      this.#addFindings(group, run);
      if (hasFailure) this.#service.trialWatch?.fail(group);
    }
  }

  reopen(name: string): void {
    this.#reopened.add(name);
  }

  /**
   * Adds the trials of earlier runs to `own`, the routes of this run. If this run is unfinished, it also adds the saved
   * routes that this run has not reached yet.
   */
  addedTo(own: readonly RouteGroup[], isDone: boolean): readonly RouteGroup[] {
    // Keep an earlier failure even if the test has not sent its route this time.
    const hasLostFailure = ({ name, records }: EarlierRoute): boolean =>
      records.some(({ hasFailure }) => hasFailure) && own.every((one) => one.name !== name);
    const unreached = [...this.#routes.values()].filter((one) =>
      isDone ? hasLostFailure(one) : !this.#adopted.has(one.name),
    );
    for (const one of unreached) {
      this.#markFinished(one, one.records);
      for (const { group } of one.records) this.#addFindings(group);
    }
    const all = new Map(own.map((one) => [one.name, joinedRuns(one, this.#groupsFor(one.name))]));
    for (const one of unreached.flatMap((route) => this.#recordOf(route) ?? [])) all.set(one.name, one);
    return [...all.values()];
  }

  #groupsFor(name: string): readonly RouteGroup[] {
    const records = this.#adopted.get(name) ?? this.#routes.get(name)?.records.filter((one) => one.hasFailure) ?? [];
    return [...records].map(({ group }) => group);
  }

  #recordOf({ name, records, lessons }: EarlierRoute): RouteGroup | undefined {
    const [first, ...later] = records.map(({ group }) => group);
    if (first === undefined) return undefined;
    const [group, list] = [joinedRuns(first, later), this.#agenda.listOf(name)];
    const lack = gapInWords(list);
    const facts = {
      ...group.facts,
      gaps: [...(group.facts.gaps ?? []), ...unfinishedCells(list), ...failedJobCells(list)],
      ...(lessons.keyChecks && { key: lessons.keyChecks.key }),
      ...(lack !== undefined && { notTested: lack, isUnfinished: true as const }),
    };
    return { ...group, facts };
  }

  #markFinished({ name, lessons }: EarlierRoute, records: readonly EarlierRecord[]): void {
    const list = this.#agenda.listOf(name);
    for (const [id, result] of records.flatMap(({ finished }) => [...finished])) list.finishedEarlier.set(id, result);
    for (const { title } of PHASES) if (list.finishedEarlier.has(title)) list.done.add(title);
    list.openedEarlier = lessons.opened;
    list.playedEarlier = records.flatMap(({ group }) =>
      group.trials.flatMap(({ end }) => (end.isSecondPlay ? [] : (end.situation ?? []))),
    );
    for (const one of lessons.stops) list.findings.stops.add(one);
    for (const one of lessons.wrongStops) list.findings.wrongStops.add(one);
    for (const one of lessons.keptTimes) list.keptTimes.add(one);
    const owner = lessons.jobOwner;
    if (owner) list.jobOwner = { name: owner.route, list: this.#agenda.listOf(owner.name) };
  }

  /**
   * Loads what the trials of earlier runs have found. The run can then recognise a new failure as the consequence of a
   * saved one, as it would without an interruption.
   */
  #addFindings(group: RouteGroup, run?: RouteRun): void {
    const [{ routeJudge }, { findings }] = [this.#service, this.#agenda.listOf(group.name)];
    for (const trial of group.trials as readonly ConfirmedTrial[]) {
      const { plan, end } = trial;
      const { identity, situation } = end;
      // Skip the trials that check whether the service breaks the target file's `rules` even without a fault or a race.
      // Each run must confirm such a failure itself, because its other trials then stop checking the broken rule.
      if (!routeJudge || !plan || !identity || !situation || end.isOfRules) continue;
      const review = routeJudge.review(group, trial);
      findings.add({ plan, identity }, review);
      if (review.level !== "failure" || end.storedIn) continue;
      const stillFails = (): boolean => {
        const { facts } = run ? joinedRuns(run.record(), earlierWorkOn(run).groups) : group;
        return routeJudge.review({ ...group, facts }, trial).level === "failure";
      };
      const { wrong, columns } = review;
      findings.addFailure({ plan, identity, situation, wrong, columns, isSlow: false, stillFails });
    }
  }
}
