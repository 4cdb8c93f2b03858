/**
 * Tracks the tables and columns that differ between identical runs.
 * Comparisons ignore them and the report lists them, so the rest of a route can be tested.
 */

import { remembered } from "../../../core/remembered.ts";
import type { MemberFacts } from "../../../model/run/route-facts.ts";
import type { StateChange, StateDifference, Varying } from "../../../model/run/state-changes.ts";
import { differencesBetween, isNumeric } from "../../../model/run/state-changes.ts";
import { isListed } from "../../../model/run/writes.ts";
import { UsualTimers } from "../background/usual-timers.ts";
import { Doubts } from "../responses/doubts.ts";
import { GuessedReplies } from "../responses/guessed-replies.ts";
import { RivalWaits } from "../steps/rival-waits.ts";

type Growing = Record<string, Varying[string]>;

/** An outgoing call that the service makes more often in some baseline runs of a request than in others. */
export interface DoubledCall {
  readonly call: StateChange;
  /** How often a normal baseline run makes the call: the lower of the two counts. */
  readonly usual: number;
  /** True if the extra call occurred again in later baseline runs. The route's trials then do not compare this call. */
  readonly recurs: boolean;
  /** True while the run still has to decide whether the extra call is a defect. */
  isOpen: boolean;
}

/** Whether a difference is only another value in an inserted row, or concerns an expiring Redis key. */
export function isSlight({ side, change }: StateDifference): boolean {
  return change.expires === true || (side === "other" && change.kind === "insert");
}

/** Whether a page may make this write only until its process has cached the result, as for a thumbnail. */
export function mayFillCache({ isPage }: Pick<MemberFacts, "isPage">, { kind, cells }: StateChange): boolean {
  // A cached JSON document may hold any numbers. A column with one may be an amount.
  const hasNumber = Object.entries(cells).some(([name, value]) => !name.includes("/") && isNumeric(value));
  return isPage === true && (kind === "insert" || kind === "update") && !hasNumber;
}

export class Noise {
  /** For each route: the `rules` that its recorded request breaks by itself. Trials with that route leave them out. */
  readonly brokenRules = new Map<string, readonly string[]>();
  readonly rivalWaits = new RivalWaits();
  readonly usualTimers = new UsualTimers();
  readonly doubts = new Doubts();
  readonly guesses = new GuessedReplies();
  /**
   * The provider endpoints for which a trial delayed the reply as long as it could, and the service did not time out.
   * Maps each endpoint to the first request for which this happened.
   */
  readonly outwaited = new Map<string, string>();
  /** Each route with the places that it has left wrong in a race. Plain races have shown how likely that is. */
  readonly racedPlainly = new Set<string>();
  /** The tables that change although no request writes them, and are therefore attributed to timers. */
  readonly ofTimers = new Set<string>();
  /**
   * The tables that are ignored only because they were not reproducible.
   * A duplicate could hide there, so they prevent a pass.
   */
  readonly unsteady = new Set<string>();
  /** The tables and columns that the comparisons of all routes ignore. */
  readonly varying: Growing = {};
  /** For each route or pair of routes: the columns that differ between identical baseline runs. */
  readonly #ofRoutes = new Map<string, Growing>();
  readonly #expiring = new Map<string, Set<string>>();
  /** For each page: the tables that it wrote in the recording, and in no replay. */
  readonly filledOnce = new Map<string, readonly string[]>();
  readonly #doubledCalls = new Map<string, Map<string, DoubledCall>>();
  readonly #ofRequests = new Set<string>();
  readonly #ignored: readonly string[];

  constructor(ignored: readonly string[]) {
    this.#ignored = ignored;
  }

  isIgnored(place: string): boolean {
    return isListed(this.#ignored, { table: place });
  }

  /** Compares two sets of changes, and ignores only what is nondeterministic for all routes. */
  isEqual(one: readonly StateChange[], other: readonly StateChange[]): boolean {
    return differencesBetween(one, other, this.varying).length === 0;
  }

  /** The nondeterministic columns of a route. With `other`: those that vary only when both routes get a request. */
  ofRoute(route: string, other?: string): Growing {
    const id = JSON.stringify([route, other]);
    return remembered(this.#ofRoutes, id, () => ({}));
  }

  /** Returns the outgoing calls that this request sometimes makes too often, keyed by the dependency's route. */
  doubledCallsOf(request: string): Map<string, DoubledCall> {
    return remembered(this.#doubledCalls, request, () => new Map());
  }

  /** The patterns of expiring Redis keys that the trials of this route do not compare. */
  expiringIn(route: string): ReadonlySet<string> {
    return this.#expiring.get(route) ?? new Set();
  }

  /**
   * Ignores the Redis keys that a request writes only when they have expired,
   * provided that another change remains to compare.
   */
  leaveOutExpiring(route: string, differences: readonly StateDifference[], changes: readonly StateChange[]): void {
    const places = new Set(differences.flatMap(({ change }) => (change.expires ? change.place : [])));
    if (places.size === 0 || !differences.every(isSlight) || !this.#hasRest(changes, places)) return;
    for (const place of places) this.ofRoute(route)[place] = "write";
    this.#expiring.set(route, new Set([...this.expiringIn(route), ...places]));
  }

  /** Ignores the tables that only the recorded view of a page has filled, provided that another change remains to compare. */
  leaveOutFilled(page: MemberFacts, differences: readonly StateDifference[], changes: readonly StateChange[]): void {
    const missing = differences.flatMap(({ side, change }) => (side === "missing" ? change : []));
    const places = new Set(missing.map(({ place }) => place));
    const isFill = (one: StateChange) => mayFillCache(page, one) && changes.every(({ place }) => place !== one.place);
    if (places.size === 0 || !missing.every(isFill) || !this.#hasRest(changes, places)) return;
    for (const place of places) this.ofRoute(page.route)[place] = "write";
    this.filledOnce.set(page.route, [...places]);
  }

  variesInAnyRoute(site: string): boolean {
    return [...this.#ofRoutes.values()].some((one) => site in one);
  }

  /** Records which tables requests write, from a replay that matched its recording. */
  noteSteady(changes: readonly StateChange[]): void {
    for (const { place } of changes) {
      this.#ofRequests.add(place);
      if (this.ofTimers.delete(place)) delete this.varying[place];
    }
  }

  mayBeOfTimer({ kind, place }: StateChange): boolean {
    return kind !== "call" && !this.#ofRequests.has(place) && this.varying[place] !== "write";
  }

  /** Attributes the extra changes of a control run to timers, if all are in tables that no request writes. */
  noteTimers(differences: readonly StateDifference[]): void {
    if (!differences.every(({ change }) => this.mayBeOfTimer(change))) return;
    for (const { change } of differences) {
      this.ofTimers.add(change.place);
      this.varying[change.place] = "write";
    }
  }

  /**
   * Stops comparing the differing tables that the target file ignores, or all of them with `isLastResort`.
   * One change must remain to compare.
   */
  leaveOut(differences: readonly StateDifference[], changes: readonly StateChange[], isLastResort: boolean): void {
    const places = new Set(differences.map(({ change }) => change.place));
    for (const place of this.#hasRest(changes, places) ? places : []) {
      const isIgnored = this.isIgnored(place);
      if (isIgnored || isLastResort) this.varying[place] = "write";
      if (!isIgnored && isLastResort) this.unsteady.add(place);
    }
  }

  #hasRest(changes: readonly StateChange[], places: ReadonlySet<string>): boolean {
    return changes.some(({ place }) => !places.has(place) && this.varying[place] !== "write");
  }
}

/** Finds the tables in which two identical runs add the same sum to different rows, as a sharded counter does. */
export function shardedCountersIn(one: readonly StateChange[], other: readonly StateChange[]): readonly string[] {
  const written = new Set([...one, ...other].flatMap(({ kind, place }) => (kind === "call" ? [] : place)));
  return [...written].filter((place) => {
    const [ours = [], theirs = []] = [one, other].map((all) => all.filter((change) => change.place === place));
    const values = [...ours, ...theirs].flatMap(({ kind, cells }) => (kind === "update" ? Object.values(cells) : []));
    const isCounter = values.every((value) => isNumeric(value) || value === "<today>");
    const hasOtherRows =
      values.length === 0
        ? ours.length !== theirs.length
        : ours.every(({ row }) => theirs.every((change) => change.row !== row));
    if (!isCounter || !hasOtherRows) return false;
    const summed = { [place]: "row" } as const;
    // A sum of zero, such as that of a transfer, would hide a second execution.
    const hasSum = differencesBetween(ours, [], summed).length > 0;
    return hasSum && differencesBetween(ours, theirs, summed).length === 0;
  });
}
