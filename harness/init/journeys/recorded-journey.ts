/** Makes the steps of a saved journey from a manual recording, or from a file with recorded traffic. */

import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import { ownRequests } from "../../journeys/recordings/own-requests.ts";
import { type LinkedJourney, linkJourney } from "../../journeys/recordings/player/link-journey.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { GivenTraffic } from "../given-traffic.ts";
import { bareTarget, journeyTarget } from "../proposal/draft.ts";
import { type Given, withStart } from "../proposal/proposal.ts";
import { record, recordTests } from "../record.ts";
import { withAnsweredCalls } from "../recovery/unanswered.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import type { Made } from "./saved-journey.ts";
import { signingSecrets } from "./signing-secrets.ts";
import { isByHand } from "./wanted-journeys.ts";

/**
 * Links the ids and tokens of the recorded requests, and replaces their secrets. Starts the service separately, because
 * this needs a fresh database. The requests of `tests` are recorded first.
 */
export async function recordedSteps(given: Given, traffic: GivenTraffic, session: Session, tests = {}): Promise<Made> {
  const { options, files } = session;
  const { alone, environment } = singleStart(given, session);
  const journeys =
    Object.keys(tests).length > 0 ? journeyTarget({ ...alone, journeys: tests }).file.journeys : undefined;
  if (isByHand(options) || journeys)
    traffic.live ??= await firstLook(bareTarget(alone), environment, (running, signal, progress) => {
      progress.end();
      return journeys ? recordTests(journeys, running, signal) : record(running.urls[0] as URL, options, signal);
    });
  const recording = { ...traffic.saved, requests: [...traffic.saved.requests, ...(traffic.live ?? [])] };
  const requests = ownRequests(recording.requests, (path) => isInCode(path, files), options.recordedHost);
  const secrets = signingSecrets(
    requests.map(({ request }) => request),
    files,
  );
  const signing = withStart(alone, { env: { ...secrets, ...mapIn(alone.place, ["start", "env"]) } });
  const target = bareTarget(traffic.live ? { ...signing, isInstalled: true } : signing);
  const linked = await firstLook(target, environment, ({ urls: [url], dependencies }, signal, progress) => {
    progress.step("replaying the recorded requests");
    const linking = linkJourney(requests, recording, url as URL, signal, target.file.start?.env ?? {}).then(withWrite);
    return withAnsweredCalls(given, dependencies?.log.calls ?? [], linking, ({ failed }) => failed.length === 0);
  });
  return {
    steps: linked.steps,
    secrets,
    leftOut: [
      ...linked.refused.map((line) => ({ line, why: "the service refused it in the recording" })),
      ...linked.failed,
    ],
    notes: linked.variables.map((one) => `the files hold no credentials: set ${one.name} to ${one.place} before a run`),
  };
}

function withWrite(linked: LinkedJourney): LinkedJourney {
  if (linked.steps.some(({ request }) => request.method !== "GET")) return linked;
  if (linked.failed.length === 0)
    throw new Failure(
      "usage",
      "found only requests that read, expected one that writes, such as POST /orders: record one",
    );
  const lines = linked.failed.map(({ line, why }) => `${line}: ${why}`);
  throw new Failure("not-ready", `no recorded request worked. ${lines.join("\n  ")}`);
}

/** Searches only for the last word of the path, because code often builds routes from parts. */
function isInCode(path: string, files: ProjectFiles): boolean {
  const word = path.split("/").findLast((one) => /^[a-z][a-z_-]{2,}$/i.test(one));
  return word !== undefined && files.find(new RegExp(`["'\`](/?[\\w:{}<>/-]*/)?${word}/?["'\`]`)) !== undefined;
}
