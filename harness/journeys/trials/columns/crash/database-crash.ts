/** Retries a request after a crash of the database, which may have lost the stored idempotency key. */

import { setTimeout as sleep } from "node:timers/promises";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { Play } from "../../../play/play.ts";
import { type Checkpoint, tablesIn } from "../../../play/state/checkpoint.ts";
import { hasClientKey } from "../../experiments/life/key-life.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { AFTER_FAILURE } from "../common-gaps.ts";

/**
 * The time for a restored checkpoint to reach the disk.
 * PostgreSQL flushes an asynchronous commit within three times `wal_writer_delay`.
 */
const WAL_FLUSH_MS = 700;
/** The time that PostgreSQL needs to notice that one of its processes was killed, and to stop the others. */
const CRASH_DETECTION_MS = 200;

/** The database and the service must restart, so `--quick` does this only if the request writes an unlogged table. */
export function getsDatabaseCrash({ request }: JourneyRoute, isQuick: boolean): boolean {
  if (request.key === undefined || request.onceBy === undefined) return false;
  const tables = tablesIn(request.after);
  return !isQuick || request.changes.some(({ place }) => tables.get(place)?.isUnlogged);
}

export const tryDatabaseCrash: Phase = async (route, { isQuick }) => {
  const { run, name, service, plays, checkpoints } = route;
  if (!getsDatabaseCrash(route, isQuick)) return;
  const { database } = service.running.controls;
  if (hasClientKey(route)) run.omitted.add("no key was tested under load: use `idemproof load`");
  const leaveOpen = (reason: string) =>
    run.candidates.leaveOpen({ situation: "crash", id: "a crash of the database" }, `no database crashed: ${reason}`);
  if (database?.crash === undefined) return leaveOpen("that needs a PostgreSQL that Idemproof starts");
  if (plays.losesMemory) return leaveOpen("the service keeps its state in memory");
  if (run.hasFailed("repeat") || run.hasFailed("late-repeat")) return leaveOpen(AFTER_FAILURE);
  const initialState = `after ${name} and a crash`;
  checkpoints.set(initialState, await afterCrash(route));
  const words = `${name} again, after a crash of the database`;
  await run.try(
    sequenceTrial("repeat", [name], {
      story: initialState,
      start: { after: name, hasCrashed: true },
      expects: [[]],
      words,
    }),
  );
};

/**
 * Crashes the database after the request, and returns the recovered state.
 * The service is stopped meanwhile, so no cleanup job runs.
 */
export async function afterCrash(route: JourneyRoute): Promise<Checkpoint> {
  const { name, request, target, service } = route;
  const play = new Play(route, sequenceTrial("clean", []), await target.state.restore(request.after));
  let recovered = play.base;
  await target.restarts.all(async () => {
    await sleep(WAL_FLUSH_MS);
    await service.faults.around({ fault: "database-crash" }, play.trial.namesOf(play.memberOf(name)), () =>
      sleep(CRASH_DETECTION_MS),
    );
    // Date the checkpoint before the crash, so that the time spent on recovery does not count toward the key's age.
    recovered = { ...(await target.state.checkpoint()), atMs: play.base.atMs };
  });
  return recovered;
}
