/**
 * Finds idempotency keys by experiment, whatever their names.
 *
 * Take `POST /transfers` with `{ "nonce": "a1f3", "amount": 5 }`. Its repeat books nothing. With another `nonce` it books
 * again, and after that the first nonce still books nothing. So `nonce` is the key of all requests to that route.
 */

import { grouped } from "../../../core/grouped.ts";
import { onceFor } from "../../../core/once-for.ts";
import { snakeCased } from "../../../core/snake-cased.ts";
import type { RepeatLogs } from "../../../model/run/role-evidence.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import { isRecordTable } from "../../../model/run/usual-names.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import { mayNameId } from "../../../model/text/ids.ts";
import { type JourneyRequest, withEvidence } from "../journey-requests.ts";
import { EVENT_ROUTE } from "../once-evidence.ts";
import { bisect } from "./bisect.ts";
import { withCheckedHeaders } from "./checked-headers.ts";
import { clientIdsOf, freshId, isNamedAsId, isOfCaller, isRandom, suggestsKey, uniqueValuesOf } from "./client-ids.ts";
import { type Probe, type ProbeSetting, probeOf } from "./probe.ts";
import { repeatLogsOf } from "./repeat-logs.ts";
import { partsOf, type RequestPart, withId } from "./request-parts.ts";
import { isSealed, withSigners } from "./signers.ts";

/** Limits for one route, because an import may have thousands of ids, and a suite hundreds of requests. */
const LIMITS = { ids: 32, tries: 12, requests: 8, refusedIds: 2 };
/** A repeat of a message or a draft need not get the first response. */
const OBJECT_FIELD = /(^|_)(message|submission|local|temp|client(_(?!request|mutation|op)[a-z]+)?)_(id|uuid)$/;

interface MeasuredKey extends RequestPart {
  readonly repeatLogs: RepeatLogs;
}

/** The keys of each route. Later recordings and further environments reuse them, so that all of them agree. */
const keysOf = onceFor((_: JourneyFile) => new Map<string, readonly MeasuredKey[]>());
/**
 * Routes that look like webhooks only by their path or signature, and that run again on a repeat. The run asks about
 * them.
 */
const openHooksOf = onceFor((_: JourneyFile) => new Set<string>());

/** Returns the requests, each with its signer and its measured key. The stores are then in an undefined state. */
export async function withMeasuredKeys(
  setting: ProbeSetting,
  file: JourneyFile,
  recorded: readonly JourneyRequest[],
): Promise<readonly JourneyRequest[]> {
  const all = await withSigners(setting.service, await withCheckedHeaders(setting, file, recorded));
  const [keys, openHooks] = [keysOf(file), openHooksOf(file)];
  for (const [route, same] of grouped(all.filter(mayHaveKey), (one) => one.route)) {
    if (keys.has(route)) continue;
    const found = await keysAmong(setting, same, all);
    const isOpen = found.length === 0 && same.every(isOnlyNamedAsEvent) && (await runsAgain(setting, same[0]));
    if (keys.has(route)) continue;
    keys.set(route, found);
    if (isOpen) openHooks.add(route);
  }
  return all.map((one) => {
    if (openHooks.has(one.route) && isOnlyNamedAsEvent(one)) return withEvidence({ ...one, onceBy: undefined }, file);
    const own = one.key === undefined ? keyIn(one, keys.get(one.route) ?? []) : undefined;
    if (own === undefined) return one;
    // A client may sign its requests too.
    const isEvent = one.onceBy === "event" && (EVENT_ROUTE.test(one.route) || !suggestsKey(own));
    const onceBy = isEvent ? "event" : own.place === "header" ? "header" : "field";
    return withEvidence(
      {
        ...one,
        key: String(own.value),
        measuredKey: own.name,
        repeatLogs: own.repeatLogs,
        onceBy,
        mayNameObject: mayNameObject(own, one, all),
      },
      file,
    );
  });
}

function isOnlyNamedAsEvent({ isOnlyAtHook = false, key, sender, answer }: JourneyRequest): boolean {
  return isOnlyAtHook && key === undefined && sender === undefined && answer === undefined;
}

async function runsAgain(setting: ProbeSetting, request: JourneyRequest): Promise<boolean> {
  const probe = await probeOf(setting, request);
  return probe === undefined || (await repeatLogsOf(probe, request)) === undefined;
}

/** One request may hide its key by a defect, or lack an optional one. So each gets a try, first those that differ. */
async function keysAmong(setting: ProbeSetting, same: readonly JourneyRequest[], all: readonly JourneyRequest[]) {
  const idsOf = onceFor((one: JourneyRequest) => [...clientIdsOf(one), ...uniqueValuesOf(one, all)]);
  const withIds = same.filter((one) => !isSealed(one) && idsOf(one).length > 0);
  const kinds = grouped(withIds, (one) => `${idsOf(one).map(({ name }) => name)} ${one.shape}`);
  const ordered = new Set([...[...kinds.values()].map(([first]) => first), ...withIds]);
  const found: MeasuredKey[] = [];
  for (const request of [...ordered].slice(0, LIMITS.requests)) {
    const probe = keyIn(request, found) ? undefined : await probeOf(setting, request);
    const repeatLogs = probe && (await repeatLogsOf(probe, request));
    if (probe === undefined || repeatLogs === undefined) continue;
    // A name that is taken gets a refusal too, so only a quiet repeat makes a key of such a value.
    const ids = probe.repeat.isSuccess ? idsOf(request) : clientIdsOf(request);
    const key = await keyOf(probe, request, ids.slice(0, LIMITS.ids));
    if (key) found.push({ ...key, repeatLogs });
  }
  return found;
}

function keyIn({ request, route }: JourneyRequest, keys: readonly MeasuredKey[]): MeasuredKey | undefined {
  return keys.flatMap((key) => {
    const own = partsOf(request, route).find(({ place, name }) => place === key.place && name === key.name);
    return own === undefined || own.value === "" ? [] : { ...key, ...own };
  })[0];
}

function mayHaveKey(one: JourneyRequest): boolean {
  const isLeftOut = one.answer === "untested" || one.answer === "allowed";
  const hasWorked = one.changes.length > 0 && one.response.status < 400 && one.request.method !== "GET";
  return one.key === undefined && hasWorked && !isLeftOut && (!isSealed(one) || isOnlyNamedAsEvent(one));
}

async function keyOf(probe: Probe, request: JourneyRequest, ids: readonly RequestPart[]) {
  const reactionTo = (some: readonly RequestPart[]) =>
    probe.reactionTo(some.reduce((copy, part) => withId(copy, part, freshId(part)), request.request));
  const { found } = await bisect([ids.slice(0, 1), ids.slice(1)], reactionTo, LIMITS.tries);
  for (const part of found) if (await namesOperation(probe, request, part)) return part;
  if (found.length > 0) return undefined;
  // Two ids may each be unique, so that only a change of both runs.
  const [first] = ids;
  if (first && ids.length > 1 && isNamedAsId(first) && (await reactionTo(ids)) === "runs") return first;
  for (const part of ids.filter((one) => isNamedAsId(one) || isRandom(one)).slice(0, LIMITS.refusedIds))
    if (await isToldApart(probe, request, part)) return part;
  return undefined;
}

/** Rules out a value that the request only sets, and the id of an object that the request creates or overwrites. */
async function namesOperation(probe: Probe, { request, route }: JourneyRequest, id: RequestPart): Promise<boolean> {
  if (suggestsKey(id)) return true;
  const second = await probe.send(withId(request, id, freshId(id)));
  if (probe.hasRun(await probe.send(request, second.end))) return false;
  if (!probe.repeat.isSuccess) return true;
  const fields = partsOf(request, route).filter(
    (one) => one.place === "field" && one.name !== id.name && !isOfCaller(one),
  );
  if (fields.length === 0) return request.method === "POST" || id.place === "header";
  const overwrites = async (some: readonly RequestPart[]) => {
    const copy = some.reduce(
      (one, part) =>
        typeof part.value === "boolean" ? part.setIn(one, !part.value) : withId(one, part, freshId(part)),
      request,
    );
    const result = await probe.send(copy);
    if (!result.isSuccess) return result.status === 409 ? "same" : "invalid";
    const isNewRow = ({ kind, place }: StateChange): boolean =>
      kind === "insert" &&
      !isRecordTable(place) &&
      !probe.repeat.changes.some((one) => one.place === place && one.kind === kind);
    if (!probe.hasRun(result)) return "same";
    // A new row shows a second part of the identity, which hides what the other fields do.
    return result.changes.some(isNewRow) && request.method === "POST" ? "invalid" : "runs";
  };
  return (await bisect([fields.slice(0, LIMITS.ids)], overwrites, LIMITS.tries)).found.length === 0;
}

/**
 * Whether the service recognises the id although no second operation can run, as after a checkout has emptied the cart.
 * A new id is then valid alone, and afterwards gets a refusal that the repeat does not get.
 */
async function isToldApart(probe: Probe, { request, before }: JourneyRequest, id: RequestPart): Promise<boolean> {
  const copy = withId(request, id, freshId(id));
  const { isSuccess, status } = await probe.send(copy);
  return !isSuccess && status !== probe.repeat.status && probe.hasRun(await probe.send(copy, before));
}

/** Whether the key may be the id of an object, so that "get or create" is a right response to another payload. */
function mayNameObject(key: RequestPart, one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  if (OBJECT_FIELD.test(snakeCased(key.name))) return true;
  if (key.place === "header" || suggestsKey(key)) return false;
  const hasAmount = partsOf(one.request, one.route).some(
    ({ place, name, value }) => place === "field" && name !== key.name && isNumeric(String(value)) && !mayNameId(name),
  );
  const isUsedBy = ({ request, route, changes }: JourneyRequest): boolean =>
    route !== one.route && changes.length > 0 && partsOf(request, route).some(({ value }) => value === key.value);
  return !hasAmount || (!isNamedAsId(key) && all.some(isUsedBy));
}
