/**
 * Decides whether unfinished work is lost or only late. A recovery task with an in-memory timer ignores backdated
 * timestamps, so stored work may still finish. Work is lost if it is stored nowhere, or if every known poll has skipped
 * it and no lease holds it.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { baseNameOf, isInRedis } from "../../../model/run/writes.ts";
import { until } from "../../../service/until.ts";
import { ANY_TABLE } from "../background/polls.ts";
import type { Baseline } from "../baselines/baselines.ts";
import { AGES_MS } from "../ending/ending.ts";
import { hasKill } from "../findings.ts";
import type { Play } from "../play.ts";
import type { RouteSetting } from "../route-setting.ts";
import type { Wrong } from "./healing.ts";

/** How long to wait, once the service is ready, for a recovery task that runs at startup. */
const FIRST_SWEEP_MS = 1_000;
const LOOK_EVERY_MS = 50;
const ACCEPTED = 202;

interface Unfinished extends Wrong {
  /** The names of the statements that the service sent during the trial. */
  readonly statements: readonly (string | undefined)[];
  /** Judges the same trial as if it had ended with these changes. */
  reviewWith(changes: readonly StateChange[]): TrialReview;
}

/** Finds the table that holds unfinished work which may still complete. Undefined if waiting would not help. */
export async function placeOfStoredWork(setting: RouteSetting, wrong: Unfinished): Promise<string | undefined> {
  const { play, review } = wrong;
  const { changes, isInJob, responses } = play.end;
  const rows = changes.filter(({ kind }) => kind === "insert" || kind === "update");
  if (play.open.length > 0 || rows.length === 0 || review.places.length === 0) return undefined;
  const clean = await setting.baselines.of(review.nearest, play.trial.plan);
  const unfinished = unfinishedPlaces(setting, play, clean);
  const isOfStoredWork = (site: string): boolean =>
    site.startsWith("less ") ||
    unfinished.some((place) => site === `more ${place}`) ||
    site.startsWith(`more ${play.abandonedIn}.`);
  if (!review.sites.every(isOfStoredWork)) return undefined;
  if (play.abandonedIn) return play.abandonedIn;
  const statements = [...wrong.statements, ...clean.points.map(({ at }) => at.statement?.name)];
  const isDeferred = isInJob || responses.some(({ status }) => status === ACCEPTED);
  const unswept = isDeferred ? unfinished.find((place) => mayBeSwept(setting, place, statements)) : undefined;
  return unswept ?? ((await isFinishedByStart(setting, wrong)) ? (unfinished[0] ?? rows[0]?.place) : undefined);
}

/** The tables in which the trial left a row in an intermediate state, which the baseline goes on to update or delete. */
function unfinishedPlaces(setting: RouteSetting, { end }: Play, { trial, points }: Baseline): readonly string[] {
  const isAt = (place: string) => (one: StateChange) => one.place === place;
  const isRemoved = (place: string): boolean =>
    !trial.end.changes.some(isAt(place)) &&
    (isInRedis({ table: place }) || points.some(({ commits }) => commits?.includes(baseNameOf(place))));
  return setting.comparison.differences(end.changes, trial.end.changes, trial.sent).flatMap(({ side, change }) => {
    const isLeft = side === "extra" && change.kind === "insert" && isRemoved(change.place);
    return isLeft || (side === "other" && end.changes.includes(change)) ? change.place : [];
  });
}

/** Whether an unknown recovery task may handle this table: no known poll reads it, or a rare background statement has used it. */
function mayBeSwept({ target: { polls } }: RouteSetting, place: string, steps: Unfinished["statements"]): boolean {
  const table = isInRedis({ table: place }) ? ANY_TABLE : baseNameOf(place);
  return !polls.reads(table) || (table !== ANY_TABLE && polls.rareOn(table).some((name) => !steps.includes(name)));
}

/** Restarts a process, and returns whether that finishes the work. Most recovery tasks also run at startup. */
async function isFinishedByStart(
  setting: RouteSetting,
  { play, ended, review, reviewWith }: Unfinished,
): Promise<boolean> {
  const { target, learnt, plays } = setting;
  await target.state.restore(ended, { keepsTimes: true });
  await target.state.age(play.base, AGES_MS.claim, false, (_, site) => !learnt.keptTimes.has(site));
  await target.restarts.spare(hasKill(play.trial.plan) || plays.restoring.restarts === true);
  const isFinished = async (): Promise<boolean> => {
    // The startup may write unrelated rows, so check only the tables that were wrong.
    const { level, places } = reviewWith(target.state.changes(play.base, await target.state.checkpoint()));
    return level === "note" || places.every((place) => !review.places.includes(place));
  };
  return until(isFinished, FIRST_SWEEP_MS, LOOK_EVERY_MS);
}
