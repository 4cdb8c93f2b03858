/** Collects the facts about a recorded request that are needed to judge its trials. */

import { isDeepStrictEqual } from "node:util";
import { firstCallsIn } from "../../model/run/first-calls.ts";
import { routeAt } from "../../model/run/outbound.ts";
import { NO_EVIDENCE } from "../../model/run/role-evidence.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import { baseNameOf, isPattern } from "../../model/run/writes.ts";
import { type JourneyFile, snapshotNameOf, valueFor } from "../../model/target/journeys.ts";
import { type DependencyFile, declaredKeyOf, GUESSED_BODY } from "../../model/target/target-dependencies.ts";
import { covers } from "../../service/mocks/declared-routes.ts";
import { queuesWithVisibleWork } from "../play/background/job-tables.ts";
import { holds, tablesIn } from "../play/state/checkpoint.ts";
import { cachesIn } from "./cache-experiment.ts";
import type { Writer } from "./find-writers.ts";
import { hasFormToken } from "./form-token.ts";
import { clientIdsOf, suggestsKey } from "./identity/client-ids.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import { writtenRows } from "./journey-actions.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import { isPage } from "./journey-requests.ts";
import { rateLimitersIn } from "./rate-limiters.ts";
import { requestRecordsIn } from "./request-records.ts";
import { rowPoolsOf } from "./row-pools.ts";
import { storedEvidence } from "./stored-evidence.ts";

/** The evidence on which tables are logs, caches, or idempotency keys. All routes of a recorded test share it. */
export type JourneyRoles = Required<Pick<RouteFacts, "evidence" | "ofEachRequest">>;

export async function rolesIn(probed: ProbeSetting, all: readonly JourneyRequest[]): Promise<JourneyRoles> {
  const stored = storedEvidence(all);
  const ofEachRequest = await requestRecordsIn(probed, all);
  const caches = await cachesIn(probed, all, stored.holdsKey);
  const rateLimiters = await rateLimitersIn(probed, all);
  const repeatLogs = Object.fromEntries(all.flatMap((one) => Object.entries(one.repeatLogs ?? {})));
  return { ofEachRequest, evidence: { ...stored, repeatLogs, caches, rateLimiters, polled: [], transient: [] } };
}

export async function factsOf(writer: Writer, all: readonly JourneyRequest[], journey: string, roles?: JourneyRoles) {
  const { request, setting, problem } = writer;
  const { route: name, answer, isScheduled, changes } = request;
  const { dependencies = {}, journeys = {}, tables } = setting.service.target.file;
  const file: JourneyFile | undefined = journeys[journey];
  const { readTables } = setting.target.gate;
  const faultMay = [...tablesIn(all.at(-1)?.after ?? request.after)].flatMap(([place, { dependency = "" }]) => {
    const { atMostOnce, preset, ignoresKeys } = dependencies[dependency] ?? {};
    return atMostOnce === undefined && preset !== "smtp" && !ignoresKeys
      ? []
      : [[place, atMostOnce ? "lose" : "repeat"] as const];
  });
  const keylessCalls = all
    .flatMap((one) => one.changes)
    .flatMap(({ kind, place }) => {
      const mock = kind === "call" ? dependencies[routeAt(place).dependency] : undefined;
      if (mock === undefined || mock.preset || declaredKeyOf(mock)) return [];
      return [[place, { atMostOnce: mock.atMostOnce, isGuessed: isGuessed(mock) }] as const];
    });
  const { points = [], trial } = problem === undefined ? await setting.baselines.of([request.name]) : {};
  const calls = new Set(points.flatMap(({ at }) => (at.kind === "call" || at.kind === "lookup" ? at.place : [])));
  const callsListedAs = (rule: "optional" | "required"): readonly string[] =>
    [...calls].filter((place) =>
      dependencies[routeAt(place).dependency]?.[rule]?.some((one) => covers(one, routeAt(place).route)),
    );
  const isUnread = (place: string) => readTables.size > 0 && !isPattern(place) && !readTables.has(baseNameOf(place));
  const unusedKey = request.onceBy
    ? undefined
    : clientIdsOf(request).find((id) => suggestsKey(id) && !holds(request.before, JSON.stringify(id.value)))?.name;
  // A field such as `request_id` says what the measured key is for.
  const isNamedKey =
    request.onceBy === "field" &&
    !request.mayNameObject &&
    suggestsKey({ place: "field", name: request.measuredKey ?? "" });
  const differentRequest = valueFor(name, file?.differentRequest) ?? ("open" as const);
  const bindsPayload = isNamedKey || differentRequest === "runs" || differentRequest === "refused";
  const ofKey = request.measuredKey !== undefined && !bindsPayload && ({ isKeyOnlyMeasured: true } as const);
  const rowPools = rowPoolsOf(points, writtenRows(request));
  const ofPools = Object.keys(rowPools).length > 0 && { rowPools };
  return {
    journey,
    route: name,
    ...(request.alias !== name && { alias: request.alias }),
    firstCalls: await firstCallsOf(writer),
    ...roles,
    evidence: roles ? { ...roles.evidence, ...ofKey, ...ofPools, transient: await transientOf(writer) } : NO_EVIDENCE,
    // Set even if it is empty, because a further environment overwrites its facts with those of the first.
    notRecorded: roles ? [] : (["roles", "messages"] as const),
    ...(file &&
      hasSnapshot(file) && {
        snapshot: { name: snapshotNameOf(journey, file), ...(file.logs && { logs: file.logs }) },
      }),
    ...(tables?.undecided === "warn" && { acceptsQuestions: true as const }),
    ...(tables?.failedStates && { failedStates: tables.failedStates }),
    ...(hasFormToken(request, all) && { hasFormToken: true as const }),
    ...(request.onceBy === "field" && (bindsPayload || !request.mayNameObject) && { isPlainKey: true as const }),
    ...(file?.volatile && { volatile: file.volatile }),
    ...(unusedKey && { unusedKey }),
    mayRace: mayRace(request),
    pairs: [],
    ...(answer && { answer }),
    ...(request.isAccepted && { isAccepted: true as const }),
    // If an experiment found the route's key, and the target file has a rule such as `once per key` for the route, the
    // first request with a key wins. The service must then ignore a different request with the same key.
    differentRequest: ofKey && request.scope ? ("ignored" as const) : differentRequest,
    ...(request.scope && { scope: request.scope }),
    ...(isScheduled && { isScheduled }),
    ...(request.findsOwnWork && { findsOwnWork: true as const }),
    ...(request.isOnlyAtHook && !request.onceBy && !request.sender && { isOnlyAtHook: true as const }),
    ...(isPage(request) && { isPage: true as const }),
    ...(problem !== undefined && { notTested: problem }),
    unread: [...new Set(changes.flatMap(({ place, kind }) => (kind === "insert" && isUnread(place) ? place : [])))],
    callRules: { optional: callsListedAs("optional"), required: callsListedAs("required") },
    faultMay: Object.fromEntries(faultMay),
    repeatable: Object.keys(dependencies).filter((one) => dependencies[one]?.atMostOnce === false),
    undoingCalls: Object.fromEntries(
      Object.entries(dependencies).flatMap(([dependency, { undoes }]) => (undoes ? [[dependency, undoes]] : [])),
    ),
    queues: queuesWithVisibleWork(points, trial?.end.changes ?? []),
    keylessCalls: Object.fromEntries(keylessCalls),
  };
}

/** Whether the mock still has the response that `init` guessed, and no setting says what a second call does. */
function isGuessed({ respond = {}, atMostOnce, ignoresKeys }: DependencyFile): boolean {
  return (
    isDeepStrictEqual(respond["POST /*"]?.body, GUESSED_BODY) && atMostOnce === undefined && ignoresKeys === undefined
  );
}

/** Whether the journey has a usable snapshot file. The empty file that a failed `init` leaves does not count. */
function hasSnapshot({ saved, routes, logs }: JourneyFile): boolean {
  return saved !== undefined && (logs !== undefined || Object.keys({ ...saved, ...routes }).length > 0);
}

/** Only observed statements can show that a request reads nothing. An insert may also hide a condition. */
function mayRace({ way, reads, changes }: JourneyRequest): boolean {
  const onlyInserts = /insert/i.test(way) && !/select|update|delete/i.test(way);
  return !onlyInserts || reads.length > 0 || changes.some(({ kind }) => kind !== "insert");
}

async function transientOf({ request, setting, problem }: Writer): Promise<readonly string[]> {
  if (problem !== undefined) return [];
  const { points, trial } = await setting.baselines.of([request.name]);
  const written = points.flatMap(({ commits = [] }) => commits);
  return [...tablesIn(request.settled).keys()].filter(
    (place) => written.includes(baseNameOf(place)) && trial.end.changes.every((one) => one.place !== place),
  );
}

async function firstCallsOf({ request, setting, problem }: Writer): Promise<readonly string[]> {
  if (problem !== undefined) return [];
  const { points, trial } = await setting.baselines.of([request.name]);
  const steps = points.map(({ at, tables }) => (at.kind === "call" ? { call: at.place } : { tables }));
  return firstCallsIn(steps, trial.end.changes);
}
