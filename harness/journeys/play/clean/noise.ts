/** The places that equal plays write differently. They are left out and named, so that the rest of a route can be tested. */

import type { StateChange, StateDifference, Varying } from "../../../model/run/state-changes.ts";
import { isListed } from "../../../model/run/writes.ts";
import { Doubts } from "../responses/doubts.ts";
import { GuessedReplies } from "../responses/guessed-replies.ts";

type Growing = Record<string, Varying[string]>;

/** The play has done the same work. It has only another value in a new row, or has met a key that expires. */
export function isSlight({ side, change }: StateDifference): boolean {
  return change.expires === true || (side === "other" && change.kind === "insert");
}

export class Noise {
  readonly doubts = new Doubts();
  readonly guesses = new GuessedReplies();
  /** No clean play of a request writes them, so a timer does. */
  readonly ofTimers = new Set<string>();
  /** These prevent a pass, because an effect may hide there. */
  readonly unsteady = new Set<string>();
  /** What no trial compares. It grows with the clean plays. */
  readonly varying: Growing = {};
  /** By route, or by two routes: the columns on which their clean plays disagree. */
  readonly #ofRoutes = new Map<string, Growing>();
  readonly #expiring = new Map<string, Set<string>>();
  readonly #ofRequests = new Set<string>();
  readonly #ignored: readonly string[];

  constructor(ignored: readonly string[]) {
    this.#ignored = ignored;
  }

  /** With `other`: what varies only when a request of that route takes part too. */
  ofRoute(route: string, other?: string): Growing {
    const id = JSON.stringify([route, other]);
    const own = this.#ofRoutes.get(id) ?? {};
    this.#ofRoutes.set(id, own);
    return own;
  }

  /** The places of expiring keys that the trials of this route do not compare. */
  expiringIn(route: string): ReadonlySet<string> {
    return this.#expiring.get(route) ?? new Set();
  }

  /** A request writes such a key only if an earlier one has expired. Another of its `changes` must remain. */
  leaveOutExpiring(route: string, differences: readonly StateDifference[], changes: readonly StateChange[]): void {
    const places = new Set(differences.flatMap(({ change }) => (change.expires ? change.place : [])));
    if (places.size === 0 || !differences.every(isSlight) || !this.#hasRest(changes, places)) return;
    for (const place of places) this.ofRoute(route)[place] = "write";
    this.#expiring.set(route, new Set([...this.expiringIn(route), ...places]));
  }

  variesInAnyRoute(site: string): boolean {
    return [...this.#ofRoutes.values()].some((one) => site in one);
  }

  /** Call it with the changes of a play that has equalled its recording. */
  noteSteady(changes: readonly StateChange[]): void {
    for (const { place } of changes) {
      this.#ofRequests.add(place);
      if (this.ofTimers.delete(place)) delete this.varying[place];
    }
  }

  mayBeOfTimer({ kind, place }: StateChange): boolean {
    return kind !== "call" && !this.#ofRequests.has(place) && this.varying[place] !== "write";
  }

  /** For a control that has done all of its own work, and something more. */
  noteTimers(differences: readonly StateDifference[]): void {
    if (!differences.every(({ change }) => this.mayBeOfTimer(change))) return;
    for (const { change } of differences) {
      this.ofTimers.add(change.place);
      this.varying[change.place] = "write";
    }
  }

  /** Leaves out what the owner ignores. As a last resort it leaves out all differences, if one of the `changes` remains. */
  leaveOut(differences: readonly StateDifference[], changes: readonly StateChange[], isLastResort: boolean): void {
    const places = new Set(differences.map(({ change }) => change.place));
    for (const place of this.#hasRest(changes, places) ? places : []) {
      const isIgnored = isListed(this.#ignored, { table: place });
      if (isIgnored || isLastResort) this.varying[place] = "write";
      if (!isIgnored && isLastResort) this.unsteady.add(place);
    }
  }

  #hasRest(changes: readonly StateChange[], places: ReadonlySet<string>): boolean {
    return changes.some(({ place }) => !places.has(place) && this.varying[place] !== "write");
  }
}
