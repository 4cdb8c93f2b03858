/** Writes a target file for saved webhook payloads, after testing them against the service in a short run. */

import { Failure } from "../../core/fail.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { foundWebhooks } from "../guessing/found-webhooks.ts";
import { withSetup } from "../guessing/webhook-setup.ts";
import { withCallKeys } from "../operations/call-keys.ts";
import type { InitSource } from "../operations/choices.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE, settingOf, shortRun } from "../operations/run.ts";
import { checkedHosts } from "../operations/trial.ts";
import { writesSeen } from "../operations/writes.ts";
import { bareTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { deliveriesText } from "../proposal/target-text.ts";
import { untestedRoutes } from "../proposal/untested-routes.ts";
import type { Session } from "../session.ts";
import { blockNotes } from "../start/sandbox.ts";
import { singleStart, withReady } from "../start/single-start.ts";
import { NOTHING_SEEN, type Summary } from "../summary.ts";
import type { Payload } from "./payload.ts";
import { deliveryLines, payloadAt, webhookPath } from "./webhook.ts";

const SAME_AS_SAVED =
  "each message has an id of its own, and the other values of the saved payload: remove personal data";

/** `paths` are the payload files. `route` is the webhook's URL path, if the user gave one. */
export async function initDeliveries(
  given: Given,
  paths: readonly string[],
  route: string | undefined,
  session: Session,
): Promise<Summary> {
  const { options, files, output, dialog, isTried } = session;
  const payloads = paths.map((one) => payloadAt(one, files, route));
  const path = await webhookPath(route, payloads, files, dialog);
  const prepared = payloads.map((one) => withSetup(one, files, given.own));
  const steps = prepared.flatMap(({ setup = {} }) => Object.keys(setup));
  const versions = steps.length === 0 ? [payloads] : [payloads, prepared];
  const requestsMax = RUN_REQUESTS * (payloads.length + steps.length) + RUN_REQUESTS_SPARE;
  const isStarted = "start" in given.place;
  const { alone } = singleStart({ ...given, caller: {} }, session);
  if (isTried) await checkedHosts(bareTarget(alone).file, options, versions.length * requestsMax, dialog);
  const setting = { ...settingOf(given, options, requestsMax), part: "deliveries" } as const;
  const known = await readyOrDraft(given, path, session);
  const tried = async (version: readonly Payload[]) => {
    const lines = deliveryLines(version, path, given, files);
    const { judgement, requests } = isTried
      ? await shortRun(deliveriesText(known, lines, [], output.ownText), setting)
      : { judgement: new Failure("usage", "there is no service: give --start or --url"), requests: 0 };
    const seen = judgement instanceof Failure ? null : writesSeen(judgement, (name = "") => name);
    return { lines, judgement, requests, seen };
  };
  const plain = await tried(payloads);
  // The setup is a guess, so it is tried only if the webhook has no effect without it.
  const needsSetup = isTried && steps.length > 0 && !plain.seen?.roles.includes("effect");
  const second = needsSetup ? await tried(prepared) : null;
  const { lines, judgement, seen } = second !== null && (second.seen !== null || plain.seen === null) ? second : plain;
  const failure = judgement instanceof Failure ? [`FIX: the webhook was not delivered: ${judgement.headline}`] : [];
  const keyed = withCallKeys(known, judgement);
  const isIdle = seen?.writes.length === 0 && isStarted;
  const findings = (seen?.findings ?? []).map(withoutEnvironment);
  const notes = [
    ...findings.map((one) => `FOUND ${one}`),
    ...failure,
    ...blockNotes(known),
    ...(seen?.notes ?? []),
    ...keyed.notes,
    ...(isIdle
      ? ["the webhook wrote nothing: if it is about an object that must exist, add a `setup` that makes it"]
      : []),
    ...(payloads.some(({ scheme }) => scheme === "shopify") ? ["x-shopify-topic is a guess: correct it"] : []),
    ...(lines === second?.lines ? ["the body of each `setup` is a guess from the code or the README: check it"] : []),
    SAME_AS_SAVED,
  ].map(withoutEnvironment);
  await output.save(deliveriesText(keyed.given, lines, notes, output.ownText));
  if (isTried && judgement instanceof Failure)
    throw new Failure(
      "not-ready",
      withoutEnvironment(
        `the webhook was not delivered: ${judgement.message}\n  wrote ${output.path}: correct it there`,
      ),
      { cause: judgement },
    );
  const operations = payloads.map(() => `POST ${path}`);
  return {
    ...NOTHING_SEEN,
    file: output.path,
    requests: plain.requests + (second?.requests ?? 0),
    operations,
    findings,
    notes,
    questions: seen?.open ?? [],
  };
}

/** Writes the target file for a service in which `init` found only webhook routes. */
export async function initFoundWebhooks(given: Given, source: InitSource, session: Session): Promise<Summary> {
  const { webhooks = [], leftOut = [] } = source;
  const { output } = session;
  const installed = { ...given, isInstalled: source.found !== undefined && "start" in given.place };
  const known = await readyOrDraft(installed, webhooks[0]?.samples[0].path ?? "/", session);
  const found = await foundWebhooks(known, webhooks, session);
  const [first] = found.leftOut;
  const all = [...found.leftOut, ...leftOut];
  if (found.lines.length === 0) {
    const failure = new Failure("usage", first ? `${first.line}: ${first.why}` : "found no request that writes", {
      cause: first?.cause,
    });
    throw await output.failure(failure, known, { candidates: [], notes: source.notes, leftOut: all });
  }
  const findings = found.findings.map(withoutEnvironment);
  const notes = [...findings.map((one) => `FOUND ${one}`), ...source.notes, ...found.notes, ...blockNotes(known)].map(
    withoutEnvironment,
  );
  const untested = untestedRoutes(
    known,
    all.map(({ line }) => line),
    found.routes,
  );
  await output.save(deliveriesText(known, found.lines, notes, output.ownText, all, untested));
  const { requests, routes: operations, questions } = found;
  return { ...NOTHING_SEEN, file: output.path, requests, operations, findings, notes, questions };
}

async function readyOrDraft(given: Given, path: string, session: Session): Promise<Given> {
  if (!("start" in given.place)) return given;
  return withReady(given, session, path).catch(async (error: unknown) => {
    throw error instanceof Failure ? await session.output.failure(error, given, { candidates: [], notes: [] }) : error;
  });
}
