/** Learns how the service says no, right after the recording. The stores are then in an undefined state. */

import { fieldText } from "../../core/field.ts";
import { firstOfEach } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { isAboutAccount } from "../../http/actions/request/routes.ts";
import { ADMITS_FAILURE, MAY_BE_DONE } from "../../model/target/english-words.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { frameOf } from "../../model/target/refusals/frame.ts";
import type { Refusals } from "../../model/target/refusals/refusals.ts";
import { filledIn, type Idle, isOk, mayHaveEnvelope, type RouteSample } from "../../model/target/refusals/samples.ts";
import { namesTheKey, saysInProgress } from "../../model/target/retry-signal.ts";
import { isSpreadId } from "../play/state/spread-ids.ts";
import { userHeadersIn } from "./credential-headers.ts";
import { withMeasuredKeys } from "./identity/measured-keys.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import { IdleRequests } from "./idle-requests.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import { mayBeTask, withScheduledTasks } from "./scheduled-tasks.ts";

/** The routes of a service share their style, so a few show it. A service with an envelope has codes for each route. */
const ROUTES_MAX = { plain: 3, withEnvelope: 24 };
/** These statuses have a meaning of their own, whichever request gets them. */
const PLAIN_STATUSES = [401, 402, 403, 404, 429];

type Frames = ReadonlyMap<string, readonly string[]>;
type Samples = Map<string, RouteSample>;

/** For each journey, the frame of each route with a key. Later recordings and further environments reuse what the first one has learned. */
const framesOf = onceFor((_: Refusals) => new Map<JourneyFile, Frames>());

/** Returns the requests with their keys. Keys are measured by refusals, and the refusals of duplicates need the keys. */
export async function withRefusalsAndKeys(
  setting: ProbeSetting,
  file: JourneyFile,
  recorded: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  const { refusals } = setting.service;
  const marked = (all: readonly JourneyRequest[]) =>
    all.map((one) => ({ ...one, response: refusals.marked(one.response) }));
  const known = framesOf(refusals).get(file);
  const samples: Samples = new Map();
  if (!known) await learnEnvelope(setting, recorded, samples);
  const all = await withScheduledTasks(setting, file, await withMeasuredKeys(setting, file, marked(recorded)));
  const frames = known ?? (await learnDuplicates(setting, writersAmong(all), samples));
  framesOf(refusals).set(file, frames);
  return marked(all).map((one) => ({
    ...one,
    volatile: [...(one.volatile ?? []), ...(frames.get(one.route) ?? [])],
    amountFields: (one.amountFields ?? []).filter(
      (field) =>
        refusals.fields.every(({ pointer }) => pointer !== field) &&
        !isSpreadId(one.settled, fieldText(one.response.body.text, field)),
    ),
    callerHeaders: [...(one.callerHeaders ?? []), ...userHeadersIn(file)],
  }));
}

/** For each route, the request that wrote to the most places. A refused one may have written a log. */
function writersAmong(all: readonly JourneyRequest[]): readonly JourneyRequest[] {
  const writers = all
    .filter(
      ({ changes, answer, outcome }) => changes.length > 0 && answer !== "untested" && outcome?.kind === "responded",
    )
    .filter(({ response }) => meantStatus(response) < 300);
  const rankOf = ({ request, changes, key }: JourneyRequest): number =>
    isAboutAccount(request) || request.method === "GET"
      ? 0
      : new Set(changes.map(({ place }) => place)).size + Number(key !== undefined);
  const sorted = writers.sort((one, other) => rankOf(other) - rankOf(one));
  return firstOfEach(sorted, ({ route }) => route);
}

async function learnEnvelope(setting: ProbeSetting, all: readonly JourneyRequest[], samples: Samples): Promise<void> {
  const { refusals, target } = setting.service;
  if (target.file.envelope === "none") return;
  const writers = writersAmong(all);
  // The sender of an event reads only the status, so a 200 after an error is a defect there. A task may leave work for its next run.
  const ofClients = writers.filter((one) => !one.isScheduled && (one.onceBy !== "event" || one.key === undefined));
  const withInput = ofClients.filter((one) => !mayBeTask(one, all));
  const asked = (withInput.length > 0 ? withInput : ofClients).filter(({ response }) => mayHaveEnvelope(response));
  for (const { route, response } of writers) samples.set(route, { successes: [response], idle: [] });
  for (const [at, request] of asked.entries()) {
    if (at >= routesMaxOf(refusals)) break;
    const requests = new IdleRequests(setting, request);
    const idle = [...(await requests.repeat()), ...(await requests.failed()), ...(await requests.invalid())];
    const isUnusual = ({ response }: Idle): boolean =>
      isOk(response) && response.body.text !== request.response.body.text;
    const others = idle.some(isUnusual) ? await requests.success() : [];
    samples.set(request.route, { successes: [request.response, ...others], idle });
    refusals.learn(samples);
  }
}

async function learnDuplicates(
  setting: ProbeSetting,
  writers: readonly JourneyRequest[],
  samples: Samples,
): Promise<Frames> {
  const { refusals, target } = setting.service;
  const isRefused = ({ response }: Idle): boolean => meantStatus(refusals.marked(response)) >= 400;
  const frames = new Map<string, readonly string[]>();
  const keyed = writers.filter(({ onceBy }) => onceBy === "header" || onceBy === "field");
  // A mock that the user runs cannot be restored, so its state is left to the trials where statuses are enough.
  const isCostly = ({ dependencies }: JourneyRequest): boolean =>
    !refusals.hasEnvelope && dependencies.some((name) => target.file.dependencies?.[name]?.forward !== undefined);
  for (const request of keyed.filter((one) => !isCostly(one)).slice(0, routesMaxOf(refusals))) {
    const { route, response, idFields = [] } = request;
    const requests = new IdleRequests(setting, request);
    const { successes, idle } = samples.get(route) ?? { successes: [response], idle: [] };
    const [inFlight, mismatch] = [await requests.inFlight(), await requests.mismatch()];
    const withoutWork = [...mismatch, ...idle.filter(({ cause }) => cause === "invalid")].filter(isRefused);
    const frame = frameOf(
      response,
      withoutWork.map((one) => one.response),
    );
    frames.set(
      route,
      frame.filter((pointer) => !idFields.includes(pointer)),
    );
    const found = [...inFlight, ...mismatch].filter(isOpenRefusal);
    if (found.length === 0 && !refusals.hasEnvelope) continue;
    // A duplicate may get a refusal that has another cause too. That one does not mean "in progress".
    const controls = [
      ...(await requests.repeat()),
      ...(await requests.withNewKey()),
      ...(await requests.refusedByProvider()),
    ];
    samples.set(route, { successes, idle: [...idle, ...found, ...controls.filter(isRefused)] });
    refusals.learn(samples);
  }
  return frames;
}

function routesMaxOf({ hasEnvelope }: Refusals): number {
  return hasEnvelope ? ROUTES_MAX.withEnvelope : ROUTES_MAX.plain;
}

/** Whether a duplicate got a refusal whose status and words leave its meaning open. */
function isOpenRefusal({ cause, response }: Idle): boolean {
  const { status } = response;
  const words = [...filledIn(response).values()].join(" ") || response.body.text;
  if (isOk(response) && response.learned) return !PLAIN_STATUSES.includes(Number(response.learned.code));
  if (status < 400 || status >= 500 || PLAIN_STATUSES.includes(status)) return false;
  if (cause === "mismatch") return !namesTheKey(response);
  const isExplained = saysInProgress(response) || MAY_BE_DONE.test(words) || words.match(ADMITS_FAILURE) !== null;
  return /[\p{L}\d]/u.test(words) && !isExplained;
}
