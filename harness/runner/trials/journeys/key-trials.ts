/** The trials of a request that promises to count once: a late repeat, and its key on other requests. */
import { sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { type JourneyRoute, join, laterThan, type Phase } from "./journey-route.ts";
import { sharesRow } from "./pair-trials.ts";
import { asOtherUsers, withOtherFields, withUsedKeys } from "./variants.ts";

/** A long suite has hundreds of later requests. */
const LATE_REPEATS_MAX = { quick: 4, whole: 20 };

/** The repeat comes after the request's own jobs, after later requests, and at the end of the journey. */
export const tryLateRepeats: Phase = async (route, { isQuick }) => {
  const { request, run } = route;
  // A later checkpoint lacks what the process has remembered.
  if (request.onceBy === undefined || run.plays.restoring.restarts) return;
  const later = laterThan(route).filter(({ changes }) => changes.length > 0);
  const near = later
    .filter((one) => !isQuick || sharesRow(request, one))
    .slice(0, LATE_REPEATS_MAX[isQuick ? "quick" : "whole"]);
  for (const { name, after } of new Set([request, ...near, ...later.slice(-1)])) {
    const story = `after ${name}`;
    run.plays.checkpoints.set(story, after);
    const words = `${request.name} again, ${name === request.name ? "when its work had ended" : `later than ${name}`}`;
    await run.try(sequenceTrial("repeat", [request.name], { story, start: { after: name }, expects: [[]], words }));
  }
};

export const tryOtherUses: Phase = async (route) => {
  const { request, run, all } = route;
  if (request.key === undefined || request.isSigned || (request.onceBy !== "header" && request.onceBy !== "field"))
    return;
  const { name } = request;
  for (const other of withOtherFields(request).map((one) => join(route, one))) {
    const effect = await effectAlone(route, other);
    // A key in a field may be unique only together with another field.
    const expects = request.onceBy === "header" ? [[name]] : [[name], [name, other]];
    if (effect === "other") await run.try(sequenceTrial("variation", [name, other], { expects }));
  }
  for (const other of asOtherUsers(request, all).map((one) => join(route, one))) {
    // With the same effect, it is another session of the same user.
    if ((await effectAlone(route, other)) !== "same")
      await run.try(sequenceTrial("variation", [name, other], { expects: [[name], [name, other]] }));
  }
  for (const other of withUsedKeys(request, all).map((one) => join(route, one)))
    await run.try(sequenceTrial("variation", [other], { expects: [[], [other]] }));
};

/** Compared with the recorded request. */
async function effectAlone({ run }: JourneyRoute, member: string): Promise<"refused" | "same" | "other"> {
  const { plays } = run;
  const play = await plays.send(sequenceTrial("clean", [member]), (one) => one.send([member], 0));
  await plays.lookBeforeJobs(play);
  if (play.open.length > 0) return "refused";
  return play.end.changes.length > 0 && run.judge.hasOtherEffect(run.record(), play.record()) ? "other" : "same";
}
