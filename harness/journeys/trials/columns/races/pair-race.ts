/** Races two requests on each row or table in which they conflict, and reports whether the pair was tested. */

import { implied } from "../../../../model/run/candidates.ts";
import type { PairResult } from "../../../../model/run/rivals.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import { atLimits } from "../../experiments/limits/rival-limits.ts";
import { secondOperationsOf } from "../../experiments/requests/siblings.ts";
import { usesNaming } from "../../experiments/rivals/aim.ts";
import { ALIKE_ROWS } from "../../experiments/rivals/alike.ts";
import type { Conflict } from "../../experiments/rivals/conflicts.ts";
import type { Rivals } from "../../experiments/rivals/join-rival.ts";
import { type Meeting, meetingOn } from "../../experiments/rivals/meeting.ts";
import { hasWorked } from "../../experiments/rivals/probe.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import type { Extent } from "../../journey-route.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import type { Pair } from "./pairs.ts";
import { tryBesideJob, tryBetweenCommits, tryRace } from "./race.ts";

export type Outcome = Pick<PairResult, "result" | "reason">;

interface ConflictEnd {
  /** An id that is equal for all conflicts of one kind in one table. */
  readonly id: string;
  readonly hasRaced: boolean;
  /** Why the conflict could not be tested. */
  readonly reason?: string | undefined;
}

const ONE_CUSTOMER = "the test has one customer, and no sign-up to repeat. Add a sign-up or a second user";

const MET_BEFORE = implied("met-in-other-race", "the two requests have met there in their race for another row");

export async function tryPair(route: JourneyRoute, { other, conflicts }: Pair, extent: Extent): Promise<Outcome> {
  const isOwn = other === route.request;
  const races = new Races(route, extent);
  if (isOwn) await races.ofSecondOperations();
  const ends: ConflictEnd[] = [];
  for (const conflict of await mostDistantFirst(route, conflicts)) {
    if (races.covers(conflict)) {
      const id = `a race with ${other.route} on ${conflict.sides[0].row?.place ?? "what it reads"}`;
      if (route.run.facts.mayRace) route.run.candidates.settle({ situation: "races", id }, MET_BEFORE);
      continue;
    }
    const meeting = await meetingOn(route, conflict);
    const hasRaced = await races.of(conflict, meeting);
    const reason = isOwn ? lackBesideItself(route, conflict, meeting, races) : lackOf(conflict, meeting, hasRaced);
    const [{ request: first, row }] = conflict.sides;
    if (hasRaced) settleAlikeRows(route, conflict);
    ends.push({ id: `${conflict.kind} ${first.name} ${row?.place}`, hasRaced, reason });
  }
  return outcomeOf([...ends, { id: "a copy", hasRaced: isOwn && (races.runsTwice || races.hasAny) }]);
}

function settleAlikeRows(route: JourneyRoute, { sides }: Conflict): void {
  for (const { request, row } of sides) {
    const countIn = (rows: readonly ChangedRow[]): number => rows.filter(({ place }) => place === row?.place).length;
    const id = `a race of ${request.route} on its further rows of ${row?.place}`;
    if (countIn(writtenRows(request)) > countIn(recordingOf(route).rowsOf(request)))
      route.run.candidates.settle({ situation: "races", id }, ALIKE_ROWS);
  }
}

/**
 * Combines the results of a pair's conflicts. One untested conflict leaves the pair untested.
 * Of several conflicts of one kind in one table, testing one is enough.
 */
export function outcomeOf(ends: readonly ConflictEnd[]): Outcome {
  const { reason } = ends.find(({ id }) => ends.every((one) => one.id !== id || one.reason)) ?? {};
  if (reason) return { result: "unbuilt", reason };
  return { result: ends.some(({ hasRaced }) => hasRaced) ? "raced" : "apart" };
}

/**
 * Sorts the conflicts so that the two requests share as little data as possible in the first race. Conflicts on older
 * rows go first: a product is older than a cart, and two different customers can share only the product.
 * Among rows that existed before the test, the one whose race needs the fewest preparatory requests goes first.
 */
async function mostDistantFirst(route: JourneyRoute, conflicts: readonly Conflict[]): Promise<readonly Conflict[]> {
  const { all } = recordingOf(route);
  const ranks = new Map<Conflict, number>();
  for (const conflict of conflicts.filter(({ kind }) => kind === "column")) {
    const creator = conflict.sides[0].row?.creator;
    const ofSetup = async () => ((await meetingOn(route, conflict)).ready?.built.sent.length ?? 0) - all.length;
    ranks.set(conflict, creator ? all.indexOf(creator) : await ofSetup());
  }
  return conflicts.toSorted((one, other) => (ranks.get(one) ?? all.length) - (ranks.get(other) ?? all.length));
}

/** Explains why a conflict between two different requests could not be tested. */
export function lackOf(
  { kind, sides }: Conflict,
  { ready, isApart, problem, problemOfCustomer }: Meeting,
  hasRaced: boolean,
): string | undefined {
  if (ready && !hasRaced) return "one of them ends the session that both use";
  // If one request creates the row, the other can write it only afterwards. They cannot race, so nothing is untested.
  if (kind === "row" && sides.some(({ row }) => !row?.before)) return undefined;
  return problemOfCustomer ?? (ready || isApart ? undefined : (problem ?? "no setup made both ready"));
}

/**
 * Returns why two requests to the same route could not race for a row, or undefined if that leaves nothing untested.
 * A row that customers share, such as a stock, needs a race between two separate operations. A row that the request
 * names or its customer owns does not, because a duplicate of the request may be the only possible competitor.
 */
function lackBesideItself(
  route: JourneyRoute,
  { kind, sides: [{ row }] }: Conflict,
  meeting: Meeting,
  { runsTwice }: Races,
) {
  const [recording, { request }] = [recordingOf(route), route];
  if (meeting.problemOfCustomer) return meeting.problemOfCustomer;
  if (kind !== "column" || !row || meeting.ready || meeting.isApart || runsTwice) return undefined;
  const isNamed = recording.owns(request, row) || usesNaming(recording, request, row).length > 0;
  return isNamed || recording.credentialsOf(request).length === 0 ? undefined : (meeting.problem ?? ONE_CUSTOMER);
}

/** Plays the races of one pair. Several conflicts may lead to the same two requests, which race only once. */
class Races {
  /** Whether a second operation takes effect after the first one, without a setup. */
  runsTwice = false;
  #second: Rivals | undefined;
  readonly #route: JourneyRoute;
  readonly #extent: Extent;
  readonly #raced: NonNullable<Meeting["ready"]>[] = [];
  readonly #results = new Map<string, unknown>();

  constructor(route: JourneyRoute, extent: Extent) {
    this.#route = route;
    this.#extent = extent;
  }

  async ofSecondOperations(): Promise<void> {
    const { name, facts } = this.#route.run;
    this.runsTwice = facts.repeat?.effect === "runs-again";
    for (const request of await secondOperationsOf(this.#route)) {
      const rival = join(this.#route, request);
      if (!hasWorked(await this.#route.baselines.of([rival]))) continue;
      await this.#once(tryRace, { anchor: name, rival, start: {} });
      if (hasWorked(await this.#route.baselines.of([name, rival])))
        [this.runsTwice, this.#second] = [true, { anchor: name, rival, start: {} }];
    }
  }

  get hasAny(): boolean {
    return this.#results.size > 0;
  }

  /** Whether the races so far leave nothing to try on this conflict. */
  covers({ kind, sides }: Conflict): boolean {
    const hasRacedWith = (isStranger: boolean) =>
      this.#raced.some(({ candidate }) => (candidate.owns === "customer") === isStranger);
    if (kind === "mutual" && sides[0].request === sides[1].request)
      return hasRacedWith(true) || !this.#route.run.facts.mayRace;
    if (kind === "job" || !this.#extent.isQuick) return false;
    if (kind === "mutual" || kind === "read") return hasRacedWith(false);
    return this.#raced.some(({ built: { rival }, candidate: { anchor } }) => {
      const { row } = sides.find(({ request }) => request === anchor.request) ?? {};
      const isWritten = rival && writtenRows(rival).some(({ place, id }) => place === row?.place && id === row.id);
      // A row that existed before the test always gets its own race, even if an earlier race wrote it too. The requests
      // in that race may have locked a second shared row, which protected this row. Other requests may lack that lock.
      return isWritten && row?.creator !== undefined && row.place !== anchor.row?.place;
    });
  }

  /** Plays the races for one conflict. Returns whether the two requests have really raced. */
  async of({ kind }: Conflict, { ready, between }: Meeting): Promise<boolean> {
    const { findings } = this.#route.run;
    if (kind === "job") {
      const rivals = ready?.rivals ?? between[0] ?? this.#second;
      if (rivals) await this.#once(tryBesideJob, rivals);
      return rivals !== undefined;
    }
    for (const rivals of between) await this.#once(tryBetweenCommits, rivals);
    if (ready === undefined) return false;
    if (!(await this.#once(tryRace, ready.rivals))) return false;
    this.#raced.push(ready);
    if (!findings.hasFailedWith(ready.rivals.rival))
      for (const last of await atLimits(this.#route, ready)) await this.#once(tryRace, last);
    return true;
  }

  async #once(race: (route: JourneyRoute, rivals: Rivals, extent: Extent) => Promise<unknown>, rivals: Rivals) {
    const id = `${race.name} ${rivals.anchor} ${rivals.rival}`;
    if (!this.#results.has(id)) this.#results.set(id, await race(this.#route, rivals, this.#extent));
    return this.#results.get(id);
  }
}
