/**
 * Lets time pass as one step of a search: the stored times move back, and the timed jobs that change such objects run.
 * A request can then meet an expired object, as a late notice of a payment meets its cart.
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

/** A later deadline is often a date that the test chooses. A wait would pass it in some runs, and not in others. */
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
  // The snapshot may name a longer wait than a deadline needs now, as for one at midnight.
  const isSaved = savedStatesOf(route, kind).some(({ after }) => after.includes(name));
  if (!age || (due.length === 0 && !passed.some((ms) => (isSaved ? ms <= age.ms : ms === age.ms)))) return undefined;
  // No timer may fire on the aged rows during a later step. Polls go on, because they may do the work of requests.
  const waitingJobs = jobs.flatMap(({ job }) => (job.kind === "polls" ? [] : job));
  const aged = { ...afterTime(from.checkpoint, target.origin.first, age.ms, route.all), waitingJobs };
  let { before, settled } = await runJob(route, POLLS, aged);
  for (const { job } of firstOfEach(due, (one) => one.route))
    if (job && job.kind !== "polls") ({ settled } = await runJob(route, job, settled));
  const changes = target.state.changes(before, settled).filter((one) => !target.noise.isEqual([one], []));
  return { ...request, before, settled, after: settled, changes, steps: [] };
}

/** For each deadline that the requests on the object have set: how far ahead it was, in milliseconds. */
function deadlinesIn(route: JourneyRoute, { trail }: Position): readonly number[] {
  return trail
    .filter(({ role }) => role === "creator" || role === "action")
    .flatMap(({ recorded, sent }) =>
      effectsOf(route, recorded, sent).changes.flatMap(({ times = {} }) =>
        Object.values(times).map(({ at }) => at * 1000 - sent.settled.atMs),
      ),
    );
}
