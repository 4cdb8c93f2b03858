/** Proposes a delivery for each webhook route that `init` found, or explains why it cannot. */

import { isDeepStrictEqual } from "node:util";
import { Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { InitSource } from "../operations/choices.ts";
import { RUN_REQUESTS, RUN_REQUESTS_SPARE, settingOf, shortRun } from "../operations/run.ts";
import { writesSeen } from "../operations/writes.ts";
import type { InitOptions } from "../options.ts";
import { leftOutNote } from "../proposal/left-out.ts";
import type { Given, LeftOut, Question } from "../proposal/proposal.ts";
import { deliveriesText } from "../proposal/target-text.ts";
import { linkNotes, type WebhookGroups, webhookGroups } from "../webhooks/groups.ts";
import { type Operations, webhookObjects } from "../webhooks/objects.ts";
import { guessedPayload, isWebhookRoute, type Payload } from "../webhooks/payload.ts";
import { deliveryLines } from "../webhooks/webhook.ts";
import { readsKeyHeader } from "./code-hints.ts";
import { handlersIn } from "./handlers.ts";
import { withSetup } from "./webhook-setup.ts";

export interface FoundWebhooks {
  /** Includes the mock responses that the deliveries need. */
  given: Given;
  /** The location of the message id in the deliveries. */
  id?: Payload["id"] | undefined;
  readonly groups: WebhookGroups[];
  /** The lines below `deliveries` in the target file. */
  readonly lines: string[];
  /** The routes of the deliveries, such as `POST /hooks`. */
  readonly routes: string[];
  readonly leftOut: LeftOut[];
  readonly notes: string[];
  readonly findings: string[];
  readonly questions: Question[];
  requests: number;
}

interface Session {
  readonly options: InitOptions;
  readonly files: ProjectFiles;
  /** One of these operations may create the object that a webhook refers to. */
  readonly operations?: Operations;
}

/** Limits the webhook routes to try, because each needs a start of the service. */
const TRIED_MAX = 3;
const WITH_A_PAYLOAD = "Save a real payload, and give it to init with --webhook";
const WITH_A_SETUP = "If it is about an object that must exist, give its delivery a `setup` that makes it";

/**
 * Removes the webhook routes from the candidate operations. A route that reads an idempotency key header stays an
 * operation.
 */
export function withWebhooksApart(source: InitSource, files: ProjectFiles): InitSource {
  const { candidates, webhooks: all = [], leftOut = [] } = source;
  const isKeyed = ({ line, samples }: Candidate): boolean =>
    candidates.some((one) => one.line === line) &&
    readsKeyHeader(files) &&
    (candidates.length === 1 || handlersIn(files)(samples[0].path).key === "own");
  const webhooks = all.filter((one) => !isKeyed(one));
  const isOther = ({ line }: { readonly line: string }): boolean => !webhooks.some((one) => one.line === line);
  const operations = candidates.filter((one) => isOther(one) && !(candidates.length > 1 && isRedelivery(one)));
  return { ...source, webhooks, candidates: operations, leftOut: leftOut.filter(isOther) };
}

/** Whether this is a webhook request from the user's file that needs values from the `setup` of its group. */
function isRedelivery({ own, samples: [sample] }: Candidate): boolean {
  const needsStep = namesIn(sample.body).some((name) => name !== "operation" && name !== "key");
  return own !== undefined && own["setup"] === undefined && isWebhookRoute(sample) && needsStep;
}

/**
 * Tries each webhook route. The payloads are guesses, so a delivery is kept only if it took effect. `given` must have a
 * ready check.
 */
export async function foundWebhooks(
  given: Given,
  webhooks: readonly Candidate[],
  session: Session,
): Promise<FoundWebhooks> {
  const found: FoundWebhooks = {
    given,
    groups: [],
    lines: [],
    routes: [],
    leftOut: [],
    notes: [],
    findings: [],
    questions: [],
    requests: 0,
  };
  const ofStripe = valueIn(given.place, ["dependencies", "stripe", "webhook", "route"]);
  const own = JSON.stringify([given.own?.["deliveries"], given.own?.["related"]]);
  for (const [index, webhook] of webhooks.filter(({ line }) => !own.includes(line)).entries()) {
    const { line } = webhook;
    if (line === ofStripe) found.notes.push(`${line} needs no key: it gets the events of the mock for Stripe`);
    else if (!("start" in given.place) || index >= TRIED_MAX)
      found.leftOut.push({ line, why: `it receives webhooks, and needs no key. ${WITH_A_PAYLOAD}` });
    else await tryWebhook(webhook, session, found);
  }
  found.notes.push(...found.leftOut.map(leftOutNote));
  return found;
}

async function tryWebhook(webhook: Candidate, session: Session, found: FoundWebhooks): Promise<void> {
  const { options, files, operations } = session;
  const { line, samples, isNamed, isFurther } = webhook;
  const [{ path }] = samples;
  const isReal = isNamed === true || isFurther === true;
  const name = found.routes.length === 0 ? webhook.name : `${webhook.name}-${found.routes.length + 1}`;
  const plain = { ...payloadOf(webhook, isReal, files), name };
  const objects =
    operations && (await webhookObjects(found.given, { path, payload: plain, operations, options, files }));
  found.requests += objects?.requests ?? 0;
  // Proposes groups of related webhooks only if the user's file has no `related` section.
  const groups = objects && found.given.own?.["related"] === undefined ? webhookGroups(line, name, objects) : [];
  const members = groups.flatMap(({ payloads }) => payloads);
  const linked = objects?.needed?.payload;
  let failed: LeftOut | undefined;
  for (const payload of new Set([linked ?? plain, plain, withSetup(plain, files, found.given.own)])) {
    const given = objects && payload === linked ? objects.given : found.given;
    const hasGroups = payload === (linked ?? plain);
    const all = withOneId([payload, ...(hasGroups ? members : [])], found.id);
    const delivery = deliveryLines(all?.slice(0, 1) ?? [payload], path, given, files);
    if (all === undefined) {
      const why = "its id is not where the other deliveries have theirs, so it needs a file of its own";
      failed ??= { line, why, draft: { delivery } };
      continue;
    }
    const { judgement, requests } = await deliveryRun(given, delivery, payload, session);
    found.requests += requests;
    const seen = judgement instanceof Failure ? null : writesSeen(judgement, () => line);
    const hasEffect = seen?.roles.some((role) => role === "effect" || role === "unclear");
    // A receiver that fetches the message from its provider has no effect until the mock returns a realistic response.
    const lookup = isReal && !(judgement instanceof Failure) ? lookupIn(judgement) : undefined;
    if (seen !== null && (hasEffect || lookup !== undefined)) {
      found.given = given;
      found.id = all[0]?.id;
      found.lines.push(...deliveryLines(all, path, given, files));
      found.routes.push(line);
      found.findings.push(...seen.findings);
      found.questions.push(...seen.open);
      const guess = isReal ? "" : ". Its body is a guess that took effect: check it";
      const idle = `. It sent a GET to ${lookup}, and wrote nothing: write the real response into \`respond\``;
      found.notes.push(`${line} needs no key: it gets a delivery${hasEffect ? guess : idle}`);
      if (objects && payload === linked) found.notes.push(...linkNotes(line, objects));
      if (hasGroups) found.groups.push(...groups);
      if (hasGroups) found.notes.push(...groups.flatMap(({ notes }) => notes));
      return;
    }
    const what = judgement instanceof Failure ? `was not delivered: ${judgement.headline}` : "had no effect";
    const advice = `${WITH_A_PAYLOAD}${payload === linked ? "" : `. ${WITH_A_SETUP}`}`;
    failed ??= {
      line,
      why: withoutEnvironment(`${isReal ? "the" : "a guessed"} webhook ${what}. ${advice}`),
      cause: judgement instanceof Failure ? judgement : undefined,
      draft: { delivery },
    };
  }
  if (failed !== undefined) found.leftOut.push(failed);
}

/** `isReal` means that the request comes from a curl line and is not a guess. */
function payloadOf({ samples: [sample] }: Candidate, isReal: boolean, files: ProjectFiles): Payload {
  const { path, body, headers, isForm = false } = sample;
  const guessed = guessedPayload(body, files, path, isReal);
  // Drops the headers with the id and the signature, because a run generates them for each message.
  const isConstant = ([header]: readonly [string, string]): boolean =>
    !/signature|hmac|timestamp/i.test(header) &&
    (typeof guessed.id === "string" || header !== guessed.id.header.toLowerCase());
  return {
    ...guessed,
    isForm,
    ...(isReal && { headers: Object.fromEntries(Object.entries(headers).filter(isConstant)) }),
  };
}

/**
 * Gives all payloads the same id location, as a target file requires. An id in the body can move to any header, because
 * `${message}` repeats it in its field. Returns undefined if no location fits all.
 */
function withOneId(payloads: readonly Payload[], earlier: Payload["id"] | undefined): readonly Payload[] | undefined {
  const ids = payloads.map(({ id }) => id);
  const id = earlier ?? ids.find((one) => typeof one !== "string") ?? ids[0] ?? "";
  const fits = ids.every((one) => isDeepStrictEqual(one, id) || (typeof one === "string" && typeof id !== "string"));
  return fits ? payloads.map((one) => ({ ...one, id })) : undefined;
}

function deliveryRun(given: Given, delivery: readonly string[], { setup = {} }: Payload, { options }: Session) {
  const requestsMax = RUN_REQUESTS * (1 + Object.keys(setup).length) + RUN_REQUESTS_SPARE;
  return shortRun(deliveriesText(given, delivery, []), {
    ...settingOf(given, options, requestsMax),
    part: "deliveries",
  });
}

function lookupIn({ history }: Judgement): string | undefined {
  const calls = history.scenarios.flatMap(({ outbound }) => outbound?.calls ?? []);
  return calls.find(({ route }) => route.startsWith("GET "))?.dependency;
}
