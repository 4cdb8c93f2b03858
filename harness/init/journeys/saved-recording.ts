/** Saves a manual recording, or a file with recorded traffic, as a journey without secrets. */

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { USUAL_PLACE } from "../../http/samples/key-place.ts";
import { ownRequests } from "../../journeys/recordings/own-requests.ts";
import { type LinkedJourney, linkJourney } from "../../journeys/recordings/player/link-journey.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { GivenTraffic } from "../given-traffic.ts";
import { withStart } from "../operations/trial.ts";
import { withAnsweredCalls } from "../operations/unanswered.ts";
import { ANY_REQUEST, draftTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { comment, entries } from "../proposal/yaml-lines.ts";
import { record } from "../record.ts";
import { causesOf, changed } from "../recovery/lead.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import type { Summary } from "../summary.ts";
import { isInCode } from "../templates/traffic.ts";
import { initJourneys } from "./journeys.ts";
import { signingSecrets } from "./signing-secrets.ts";
import { FailedTest } from "./test-run.ts";
import { freeName, isByHand } from "./wanted-journeys.ts";

const HEAD = "Saved by `idemproof init`. Each run plays these requests. Read the file before you commit it.";

/**
 * Returns a string with the reason if the traffic cannot become a journey. All requests from a file must work. From a
 * manual recording, the working requests are kept, because no other copy exists.
 */
export async function initRecording(
  first: Given,
  traffic: GivenTraffic,
  known: readonly string[],
  session: Session,
): Promise<Summary | string> {
  const { options, output } = session;
  const { steps, failed, refused, variables } = await linked(first, traffic, session).catch(async (error: unknown) => {
    throw error instanceof Failure ? await output.failure(error, first, { candidates: [], notes: known }) : error;
  });
  const problems = failed.map(({ line, why }) => `${line}: ${why}`);
  if (steps.every(({ request }) => request.method === "GET") || (failed.length > 0 && !isByHand(options)))
    return problems[0] ?? "No request writes";
  const pathOf = (one: string): string => join(dirname(output.path), `${one}.journey.yaml`);
  const isTaken = (one: string): boolean => Object.hasOwn(first.journeys ?? {}, one) || existsSync(pathOf(one));
  const name = freeName(traffic.words?.[0] ?? "recorded", isTaken);
  replaceFiles([{ path: pathOf(name), content: journeyText(steps), mustBeNew: true }]);
  const start = mapIn(first.place, ["start"]);
  const secrets = Object.entries(signingSecrets([...traffic.saved.requests, ...(traffic.live ?? [])], session.files));
  const env = {
    ...Object.fromEntries(secrets.filter(([one]) => steps.some(({ sign }) => sign?.secret === `\${env:${one}}`))),
    ...mapIn(start, ["env"]),
    ...Object.fromEntries(variables.map((one) => [one.name, `\${env:${one.name}}`])),
  };
  const given = {
    ...changed(first, "", { ...start, env }, `for the journey ${name}`).given,
    isInstalled: true,
    journeys: { ...first.journeys, [name]: { file: `${name}.journey.yaml` } },
  };
  const notes = [
    ...known,
    ...refused.map((line) => `left out ${line}: the service refused it in the recording`),
    ...problems.map((problem) => `left out ${problem}`),
    ...variables.map((one) => `the files hold no credentials: set ${one.name} to ${one.place} before a run`),
  ];
  try {
    const summary = await initJourneys(given, notes, session, [...refused, ...failed.map(({ line }) => line)]);
    return { ...summary, notes: [...summary.notes, `wrote ${pathOf(name)}: read it before you commit it`] };
  } catch (error) {
    if (isByHand(options) || !causesOf(error).some((one) => one instanceof FailedTest)) throw error;
    await rm(pathOf(name));
    return "The traffic worked only once, and failed after a fresh start";
  }
}

/**
 * Links the ids and tokens of the recorded requests. Starts the service separately, because this needs a fresh
 * database.
 */
async function linked(given: Given, traffic: GivenTraffic, session: Session): Promise<LinkedJourney> {
  const { options, files } = session;
  const { alone, environment } = singleStart(given, session);
  const targetOf = (one: Given) => draftTarget(one, ANY_REQUEST, { placement: USUAL_PLACE });

  if (isByHand(options))
    traffic.live ??= await firstLook(targetOf(alone), environment, ({ urls: [url] }, signal, progress) => {
      progress.end();
      return record(url as URL, options, signal);
    });
  const recording = { ...traffic.saved, requests: [...traffic.saved.requests, ...(traffic.live ?? [])] };
  const { requests } = ownRequests(recording.requests, (path) => isInCode(path, files), options.recordedHost);
  const signing = withStart(alone, {
    env: { ...signingSecrets(requests, files), ...mapIn(alone.place, ["start", "env"]) },
  });
  const target = targetOf(isByHand(options) ? { ...signing, isInstalled: true } : signing);
  return firstLook(target, environment, ({ urls: [url], dependencies }, signal, progress) => {
    progress.step("replaying the recorded requests");
    const linking = linkJourney(requests, recording, url as URL, signal, target.file.start?.env ?? {});
    return withAnsweredCalls(given, dependencies?.log.calls ?? [], linking, ({ failed }) => failed.length === 0);
  });
}

function journeyText(steps: readonly SavedStep[]): string {
  const lines = steps.flatMap((step) => entries(step).map((line, index) => `  ${index === 0 ? "-" : " "} ${line}`));
  return `${[comment(HEAD), "steps:", ...lines].join("\n")}\n`;
}
