/** Records each journey twice from the same state, and builds the script that the virtual users replay. */

import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { fieldText } from "../../core/field.ts";
import { grouped } from "../../core/grouped.ts";
import { unreadBodies } from "../../http/actions/request/request-content.ts";
import { leavesIn } from "../../http/samples/sample.ts";
import type { RestorableTarget } from "../../journeys/play/service/restorable-target.ts";
import { type Checkpoint, holds } from "../../journeys/play/state/checkpoint.ts";
import { type JourneyRequest, requestsOf } from "../../journeys/record/journey-requests.ts";
import { withRefusalsAndKeys } from "../../journeys/record/learn-refusals.ts";
import { recordTest, TestFailure } from "../../journeys/record/record-test.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { isJobName } from "../../model/run/timed-job.ts";
import { isState } from "../../model/run/usual-names.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { changeableFieldsIn } from "./changed-payloads.ts";
import { isRead, type Journey, type JourneyStep } from "./journey.ts";
import { scriptOf } from "./script-writer.ts";
import { contextOf, evidenceOf } from "./step-evidence.ts";

/** Each id counter skips a different multiple of this, so that an id shows which table it is from. */
const SKIPPED_IDS = 1_000n;
/** A shorter gap between requests is the test's own processing, and not a wait. */
const WAIT_MS_MIN = 100;
const LITERAL = /(?<=["'`=])[^\s"'`]{4,200}(?=["'`]|$)/gm;

export interface RecordedJourney {
  readonly journey: Journey;
  readonly changes: readonly StateChange[];
  /** The tables that only store idempotency keys, with a response or other bookkeeping. */
  readonly keyRecords: readonly string[];
  readonly notes: readonly string[];
}

/** A request. If it ends a series of identical polls, `first` is the first of them. */
type Polled = JourneyRequest & { readonly first: JourneyRequest; readonly waitMs: number };

export async function recordTwice(
  stage: Stage,
  target: RestorableTarget,
  [name, file]: readonly [string, JourneyFile],
): Promise<RecordedJourney> {
  const notes = new Set<string>();
  const service = contextOf(stage);
  const record = async (): Promise<readonly Polled[]> => {
    stage.running.dependencies?.forgetBefore(performance.now());
    const recorded = await recordTest(stage, target, name, file, "none");
    // The first recording measures the keys. The second reuses them, and so leaves the stores as the test did.
    const all = await withRefusalsAndKeys({ service, target }, file, requestsOf(recorded, file, target, ""));
    if (recorded.hasUpgrades) notes.add(`the messages of ${name} over WebSockets were not sent`);
    for (const sentence of unreadBodies(all)) notes.add(sentence);
    for (const { outcome, route } of all) if (outcome === null) notes.add(`${route} was not sent: it is a stream`);
    return withoutPolls(all.filter(({ outcome }) => outcome !== null));
  };
  const start = await target.state.checkpoint();
  if (file.jobs?.length || Object.keys(file.saved ?? {}).some(isJobName))
    notes.add(`the timed jobs of ${name} were not woken: \`idemproof run\` does that`);
  const others = grouped(await record(), ({ route }) => route);
  await target.state.restore(file.fixedIds ? start : withSkippedIds(start));
  // If the test fails, retries with the original ids and a restart. It may rely on its ids, or the service may keep
  // state in memory.
  const requests = await record().catch(async (error: unknown) => {
    if (!(error instanceof TestFailure)) throw error;
    await target.state.restore(start, { restarts: true });
    return record();
  });
  const pairs = requests.map((one) => ({
    ...one,
    other: others.get(one.route)?.shift() ?? one,
    atMs: one.before.atMs,
    wasStored: (text: string) => holds(one.before, text),
  }));
  const script = scriptOf(pairs, requests.some(({ isSigned }) => isSigned) ? await textsOf(stage, file) : []);
  const played = pairs.flatMap((one, at) =>
    script[at] ? { ...one, step: { ...stepOf(one, one.other, script[at], file), refusals: stage.refusals } } : [],
  );
  const [steps, writers] = [played.map(({ step }) => step), played.filter(({ step }) => !isRead(step))];
  const changes = requests.flatMap(({ before, after }) => target.state.changes(before, after));
  const evidence = await evidenceOf(service, target, [name, file], { all: requests, writers });
  for (const [at, { step }] of writers.entries()) step.evidence = evidence[at];
  const keyRecords = evidence[0]?.facts.evidence?.keyRecords ?? [];
  return { journey: { name, steps, unit: new Map() }, changes, keyRecords, notes: [...notes] };
}

function withSkippedIds({ atMs, states }: Checkpoint): Checkpoint {
  let skipped = 0n;
  const skip = ([name, next]: [string, bigint]) => [name, next + SKIPPED_IDS * ++skipped] as const;
  return { atMs, states: states.map((state) => ({ ...state, counters: new Map([...state.counters].map(skip)) })) };
}

function withoutPolls(all: readonly JourneyRequest[]): readonly Polled[] {
  const textOf = ({ request }: JourneyRequest): string =>
    JSON.stringify([request.method, request.path, request.headers]);
  const kept: Polled[] = [];
  for (const one of all) {
    const last = kept.at(-1);
    const isPoll = last !== undefined && one.request.method === "GET" && textOf(one) === textOf(last);
    const waitMs = one.before.atMs - (last?.settled ?? one.before).atMs;
    if (isPoll) kept.pop();
    kept.push(isPoll ? { ...one, first: last.first, waitMs: last.waitMs } : { ...one, first: one, waitMs });
  }
  return kept;
}

function stepOf(one: Polled, other: Polled, script: JourneyStep["script"], { saved }: JourneyFile): JourneyStep {
  const { route, response, answer, onceBy, key, isSigned, request } = one;
  const effects = saved?.[plainRoute(one.snapshotLine)];
  const wasSafe = answer === undefined && effects?.every((effect) => effect !== "runs-again");
  const waitMs = Math.min(one.waitMs, other.waitMs);
  const places = one.changes
    .map(({ place }) => place)
    .filter((place) => other.changes.some((it) => it.place === place));
  return {
    route,
    script,
    response,
    answer,
    keyHeaders: Object.entries(onceBy === "header" ? request.headers : {}).flatMap(([name, value]) =>
      value.replaceAll('"', "") === key ? name : [],
    ),
    key,
    hasKey: onceBy !== undefined && key !== undefined,
    isSigned,
    // A key in the body may be unique only together with other fields, so the service may rightly execute both payloads.
    changeable:
      onceBy === "header" && !isSigned && !script.isBinary && !script.compress ? changeableFieldsIn(request, key) : [],
    // A polled read gets no tables, because changes during polling come from a background job.
    places: one.first.request === request && other.first.request === other.request ? [...new Set(places)] : [],
    inserts: places.filter((place) => one.changes.every((it) => it.place !== place || it.kind === "insert")),
    waitMs: waitMs < WAIT_MS_MIN ? 0 : waitMs,
    awaited: request.method === "GET" ? awaitedIn(one, other) : [],
    isOnce: (onceBy !== undefined || wasSafe === true) && answer !== "untested" && meantStatus(response) < 400,
    unit: new Map(),
  };
}

/**
 * The response fields that a user must wait for. A state field counts even if the job was done at the first poll,
 * because the test would have waited for it.
 */
function awaitedIn(one: Polled, other: Polled): JourneyStep["awaited"] {
  const has = ({ response }: JourneyRequest, pointer: string, value: string) =>
    fieldText(response.body.text, pointer) === value;
  return leavesIn(one.response.body.text)
    .map(({ pointer, value }) => [pointer, String(value)] as const)
    .filter((field) => {
      const hasChanged = !has(one.first, ...field) || !has(other.first, ...field);
      return has(other, ...field) && (hasChanged || (isState(field[0]) && !/\/\d/.test(field[0])));
    });
}

/**
 * Candidates for a signing secret: the values of the service's variables, and the string literals in the files that the
 * command names.
 */
async function textsOf({ target, running }: Stage, { command }: JourneyFile): Promise<readonly string[]> {
  const folder = running.folder?.path ?? target.directory;
  const names = command.split(/[\s"']+/).filter((word) => /\.\w+$/.test(word));
  // Ignores words that only look like file names.
  const files = await Promise.all(names.map((name) => readFile(resolve(folder, name), "utf8").catch(() => "")));
  const literals = [command.replaceAll(" ", "\n"), ...files].flatMap((text) => text.match(LITERAL) ?? []);
  return [...new Set([...Object.values(target.file.start?.env ?? {}).map(String), ...literals])].filter(Boolean);
}
