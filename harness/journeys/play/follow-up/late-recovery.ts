/**
 * A sweep has its timer in the memory of the service, where no ageing reaches it. So work that is stored and unfinished
 * may only be late. Work that is stored nowhere, or that each known poll has passed over, is lost.
 */
import { until } from "../../../environment/until.ts";
import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { baseNameOf, isInRedis } from "../../../model/run/writes.ts";
import { ANY_TABLE } from "../background/polls.ts";
import type { CleanPlay, CleanPlays } from "../clean/clean-plays.ts";
import { AGES_MS } from "../ending/ending.ts";
import { hasKill } from "../findings.ts";
import type { Play } from "../play.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

/** A sweep that runs at the start has ended this long after the service is ready. */
const FIRST_SWEEP_MS = 1_000;
const LOOK_EVERY_MS = 50;
const ACCEPTED = 202;

interface Wrong {
  readonly play: Play;
  /** The state at its end. */
  readonly ended: Checkpoint;
  readonly review: TrialReview;
  /** The names of the statements that it has sent. */
  readonly statements: readonly (string | undefined)[];
  /** For the same trial with another end. */
  reviewWith(changes: readonly StateChange[]): TrialReview;
}

/** The place that holds the unfinished work. Undefined: waiting would not help. */
export async function placeOfStoredWork(plays: CleanPlays, wrong: Wrong): Promise<string | undefined> {
  const { play, review } = wrong;
  const { changes, isInJob, responses } = play.end;
  const rows = changes.filter(({ kind }) => kind === "insert" || kind === "update");
  if (play.open.length > 0 || rows.length === 0 || review.places.length === 0) return undefined;
  const clean = await plays.of(review.nearest, play.trial.plan);
  const unfinished = unfinishedPlaces(plays, play, clean);
  const isOfStoredWork = (site: string): boolean =>
    site.startsWith("less ") || unfinished.some((place) => site === `more ${place}`);
  if (!review.sites.every(isOfStoredWork)) return undefined;
  const statements = [...wrong.statements, ...clean.points.map(({ at }) => at.statement?.name)];
  const isDeferred = isInJob || responses.some(({ status }) => status === ACCEPTED);
  const unswept = isDeferred ? unfinished.find((place) => mayBeSwept(plays, place, statements)) : undefined;
  return unswept ?? ((await isFinishedByStart(plays, wrong)) ? (unfinished[0] ?? rows[0]?.place) : undefined);
}

/** Where the trial has written a row that a clean play goes on to change, or to delete. */
function unfinishedPlaces(plays: CleanPlays, { end }: Play, { trial, points }: CleanPlay): readonly string[] {
  const isAt = (place: string) => (one: StateChange) => one.place === place;
  const isRemoved = (place: string): boolean =>
    !trial.end.changes.some(isAt(place)) &&
    (isInRedis({ table: place }) || points.some(({ commits }) => commits?.includes(baseNameOf(place))));
  return plays.differences(end.changes, trial.end.changes, trial.sent).flatMap(({ side, change }) => {
    const isLeft = side === "extra" && change.kind === "insert" && isRemoved(change.place);
    return isLeft || (side === "other" && end.changes.includes(change)) ? change.place : [];
  });
}

/** No poll has had its chance there, or a rare statement that is no step of the work has been observed. */
function mayBeSwept({ target: { polls } }: CleanPlays, place: string, steps: Wrong["statements"]): boolean {
  const table = isInRedis({ table: place }) ? ANY_TABLE : baseNameOf(place);
  return !polls.reads(table) || (table !== ANY_TABLE && polls.rareOn(table).some((name) => !steps.includes(name)));
}

/** Most sweeps also run when their process starts. */
async function isFinishedByStart(plays: CleanPlays, { play, ended, review, reviewWith }: Wrong): Promise<boolean> {
  const { target } = plays;
  await target.restore(ended, { keepsTimes: true });
  await target.age(play.base, AGES_MS.claim, false, (_, site) => !plays.keptTimes.has(site));
  await target.restartSpare(hasKill(play.trial.plan) || plays.restoring.restarts === true);
  const isFinished = async (): Promise<boolean> => {
    // The start may write rows of its own, so only the places that were wrong count.
    const { level, places } = reviewWith(target.changes(play.base, await target.checkpoint()));
    return level === "note" || places.every((place) => !review.places.includes(place));
  };
  return until(isFinished, FIRST_SWEEP_MS, LOOK_EVERY_MS);
}
