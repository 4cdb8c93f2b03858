/** The repeat comes where the record of its key may be missing: after a crash of the database, or in another database. */
import { setTimeout as sleep } from "node:timers/promises";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { Play } from "../../play/play.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";
import { hasClientKey } from "./key-life.ts";

/** A restore does not wait for its commit to be written. PostgreSQL does that within three times `wal_writer_delay`. */
const WRITTEN_MS = 700;
/** The server needs a moment to notice its killed process, and to end the others. */
const NOTICED_MS = 200;

/** A replica whose clean play differs gets no other trial. If it accepts the request, it must know its key. */
export const tryOtherReplica: Phase = async ({ run, request }) => {
  const { plays, name } = run;
  const isLeftOut = plays.replicas < plays.tools.stage.running.urls.length;
  if (!isLeftOut || request.onceBy === undefined || run.hasFailed("repeat")) return;
  const alone = await plays.send(sequenceTrial("clean", [name], { crossesReplicas: true }), (one) =>
    one.send([name], 1),
  );
  await plays.lookBeforeJobs(alone);
  if (alone.open.length > 0) return;
  const words = `${name}, then again on another replica`;
  await run.try(sequenceTrial("repeat", [name, name], { crossesReplicas: true, expects: [[name]], words }));
};

/** Only a whole run has it, because the database and the service must start again. */
export const tryDatabaseCrash: Phase = async (route, { isQuick }) => {
  const { run, request } = route;
  const { name, plays } = run;
  if (isQuick || request.key === undefined || request.onceBy === undefined) return;
  const { database } = plays.tools.stage.running.controls;
  if (hasClientKey(route))
    run.omitted.add("no key was tested under load or at a rate limit of the service: use `idemproof load`");
  if (hasClientKey(route) && plays.target.polls.size > 0)
    run.omitted.add("no background recovery of an abandoned key was paused beyond its own lease");
  if (database?.crash === undefined)
    return run.noteGap("crash", "partial", "no database crashed: that needs a PostgreSQL that Idemproof starts");
  if (plays.restoring.restarts || run.hasFailed("repeat") || run.hasFailed("late-repeat")) return;
  const story = `after ${name} and a crash`;
  plays.checkpoints.set(story, await afterCrash(route));
  const words = `${name} again, after a crash of the database`;
  await run.try(
    sequenceTrial("repeat", [name], { story, start: { after: name, hasCrashed: true }, expects: [[]], words }),
  );
};

/** The state after the request, as the database recovers it. The service is down meanwhile, so no cleanup runs. */
export async function afterCrash({ run: { plays, name }, request }: JourneyRoute): Promise<Checkpoint> {
  const { target, tools } = plays;
  const play = new Play(plays, sequenceTrial("clean", []), await target.restore(request.after));
  let recovered = play.base;
  await target.restart(async () => {
    await sleep(WRITTEN_MS);
    await tools.faults.around({ fault: "database-crash" }, play.trial.namesOf(play.memberOf(name)), () =>
      sleep(NOTICED_MS),
    );
    // With the earlier time, a restore makes the key as young as it was before the recovery.
    recovered = { ...(await target.checkpoint()), atMs: play.base.atMs };
  });
  return recovered;
}
