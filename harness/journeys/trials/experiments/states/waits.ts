/**
 * A wait is a step of the search of states. It moves the stored times back, and runs the timed jobs on the object's
 * table. The next request can then find the object expired, as when a payment notice arrives after its cart's deadline.
 */

import { firstOfEach } from "../../../../core/grouped.ts";
import { runJob } from "../../../record/jobs/job-run.ts";
import { AGES, afterTime } from "../../../record/jobs/passed-time.ts";
import { POLLS } from "../../../record/jobs/service-jobs.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { jobRunsOn, type ObjectAction, type ObjectKind } from "./object-kinds.ts";
import type { Position } from "./position.ts";
import { savedStatesOf } from "./saved-lines.ts";

/** Only deadlines within a day cause a wait. A later one is often a fixed date, which only some runs would pass. */
const AGES_OF_DEADLINES = AGES.slice(0, 2);

/**
 * Lets `age` pass, runs the jobs that are due, and returns their changes in the form of a request. Undefined if no job
 * or deadline is due at that time.
 */
export async function sendWait(
  route: JourneyRoute,
  kind: ObjectKind,
  from: Position,
  { name, age, request }: ObjectAction,
): Promise<JourneyRequest | undefined> {
  const { target, jobs = [] } = route;
  const due = jobRunsOn(route, kind.name).filter(({ dueAfter }) => dueAfter?.words === age?.words);
  const passed = deadlinesIn(route, from).map((ms) => AGES_OF_DEADLINES.find((one) => ms <= one.ms)?.ms ?? Infinity);
  // Keep a wait that the snapshot lists, even if a shorter one would do now. The time until midnight varies by run.
  const isSaved = savedStatesOf(route, kind).some(({ after }) => after.includes(name));
  if (!age || (due.length === 0 && !passed.some((ms) => (isSaved ? ms <= age.ms : ms === age.ms)))) return undefined;
  // Hold the timed jobs, so that none changes the aged rows in a later step. Polls go on: requests may need them.
  const waitingJobs = jobs.flatMap(({ job }) => (job.kind === "polls" ? [] : job));
  const aged = { ...afterTime(from.checkpoint, target.origin.first, age.ms, route.all), waitingJobs };
  let { before, settled } = await runJob(route, POLLS, aged);
  for (const { job } of firstOfEach(due, (one) => one.route))
    if (job && job.kind !== "polls") ({ settled } = await runJob(route, job, settled));
  const changes = target.state.changes(before, settled).filter((one) => !target.noise.isEqual([one], []));
  return { ...request, before, settled, after: settled, changes, steps: [] };
}

/** For each deadline that a request on the object has set, returns the milliseconds from that request to it. */
function deadlinesIn(route: JourneyRoute, { trail }: Position): readonly number[] {
  return trail
    .filter(({ role }) => role === "creator" || role === "action")
    .flatMap(({ recorded, sent }) =>
      effectsOf(route, recorded, sent).changes.flatMap(({ times = {} }) =>
        Object.values(times).map(({ at }) => at * 1000 - sent.settled.atMs),
      ),
    );
}
