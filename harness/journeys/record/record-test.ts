/**
 * A recording turns a test into requests that can be tried one by one. Each request keeps its exact bytes and the state
 * of all stores before it, so a trial needs neither the test nor a description of the request.
 *
 * Take a test that signs in, creates an order, and pays it.
 *
 * 1. This file runs its command against the proxy of recorder.ts, and takes a checkpoint before and after each request.
 * 2. journey-requests.ts gives each request a name that it has in every run, such as `POST /orders/:id/pay`.
 * 3. once-evidence.ts finds that the payment has an `Idempotency-Key`, so it promises to take effect once.
 * 4. find-writers.ts plays each request again on its checkpoint. Those that write or call become the routes to test.
 * 5. route-facts.ts collects what the judge must know, such as the tables that experiments show to be caches or logs.
 *
 * suite/ gets such requests from tests that call the application in their own process.
 */

import { readFile, writeFile } from "node:fs/promises";
import { Failure } from "../../core/fail.ts";
import { allTextsOf, bodyTextOf } from "../../http/actions/request/exact-request.ts";
import type { SuiteGap } from "../../model/run/route-facts.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import { type HttpRequest, type Outcome, withoutIds } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { CoverageWindow } from "../../model/target/selection.ts";
import { asLogin } from "../../model/target/tokens.ts";
import { epochMsOf, TIME } from "../../model/text/dates.ts";
import { adviceOnResponses, type TestRequest } from "../../service/mocks/poor-responses.ts";
import { exitInWords } from "../../service/process/exit-in-words.ts";
import { keepSecretsOf, keepSecretsOfOutcome } from "../../service/recorded-secrets.ts";
import type { RunContext } from "../../service/run-context.ts";
import { endOfLog } from "../../service/start/likely-fix.ts";
import { until } from "../../service/until.ts";
import { failedProcessText } from "../../service/work/failed-process.ts";
import type { JourneyContext } from "../journey-context.ts";
import type { ObservedStep } from "../plans/route-plans.ts";
import { longestPauseMs } from "../play/background/pauses.ts";
import { POLL_MS_MAX } from "../play/background/polls.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import { QUIET_MS } from "../play/service/waits.ts";
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";
import { PathTokens } from "./path-tokens.ts";
import { type Around, Recorder } from "./recorder.ts";
import { tellingCount } from "./request-count.ts";
import { watchRules } from "./rule-breakers.ts";
import { seenQueues, type Work } from "./seen-jobs.ts";

const HANGS_AFTER_MS = 60_000;
/** The total time limit of a test that never stops sending, as a multiple of its idle timeout. */
const ENDLESS_TIMES = 10;
const OUTPUT_LINES = 25;
const NOW_MS = 600_000;
/**
 * How long the service must be idle after a write before the test continues.
 * `none` is for a test that expects a job to be still pending.
 */
export const PAUSES_MS = { none: 0, short: 200, long: 2_500 };
/** The wait after the last request is this many times longer, because no later checkpoint would catch its background work. */
const END_TIMES = 3;

export type Pauses = keyof typeof PAUSES_MS;

export interface Exchanged {
  readonly request: HttpRequest;
  /** The segments of the request's path that are secrets. */
  readonly pathTokens: readonly string[];
  /** The response. Null for a stream, or after a timeout. */
  readonly outcome: Outcome | null;
  readonly tookMs: number;
  readonly before: Checkpoint;
  readonly responded: Checkpoint;
  /** The checkpoint after the request's background work has finished. */
  readonly settled: Checkpoint;
  /** Whether a timer of the service fired before the response. It may have written too. */
  readonly hasMetTimer?: boolean;
  /** The longest idle gap before a step of the request's background work. */
  readonly gapMs?: number;
  /** The request's writing statements and calls, joined into a fingerprint of its code path. */
  readonly way: string;
  /** With `--since`: the time spans in which code coverage was measured for the request, and for its jobs. */
  readonly windows?: readonly CoverageWindow[];
  /** The `rules` of the target file that held before this request, and not after it. */
  readonly breaks?: readonly string[];
  /** The tables that the request has read. */
  readonly reads: readonly string[];
  /** The statements and calls of the request and of its background work. */
  readonly steps: readonly ObservedStep[];
  /** The dependencies that the request or its background work has called. */
  readonly dependencies: readonly string[];
  /** The tables and dependency routes that the request's background job wrote to. */
  readonly ofJobs?: readonly string[];
  /**
   * For each ambiguous id in the request, by the name of its field or path segment: the table to which it refers, as
   * found by experiment. Null means that it refers to no row.
   */
  readonly links?: ReadonlyMap<string, string | null | undefined> | undefined;
  /** Only for a request of a suite. Requests with the same `sequence` ran one after the other on the same stores. */
  readonly inSuite?: {
    readonly route: string;
    readonly alias: string;
    readonly wordedRoute?: string | undefined;
    readonly sequence: number;
  };
  /** For a request of a suite that ran alone: the credentials of the other users that its test may have. */
  readonly nearUsers?: readonly (readonly (readonly [name: string, value: string])[])[];
}

export interface RecordedTest {
  readonly exchanges: readonly Exchanged[];
  readonly end: Checkpoint;
  readonly hasUpgrades: boolean;
  readonly suite?: { readonly gaps: readonly SuiteGap[]; readonly notes: readonly string[] };
}

/** The test has failed, hangs, or has sent nothing. No verdict is possible. */
export class TestFailure extends Failure {
  /** Whether the recorder's pauses between requests may have made the test fail. */
  mayNeedHaste = false;
  hasRequests = false;
}

export async function recordTest(
  service: RunContext & Pick<JourneyContext, "trialWatch">,
  target: RestorableTarget,
  name: string,
  journey: JourneyFile,
  pauses: Pauses,
  tell = (text: string) => service.trialWatch?.tell(text),
): Promise<RecordedTest> {
  const { running, signal, secrets } = service;
  await target.scheduled.begin(true);
  const [url] = running.urls;
  if (url === undefined || running.commands === undefined) throw new TestFailure("usage", "a journey needs `start`");
  const exchanges: (Exchanged & Work)[] = [];
  const calls = running.dependencies?.log.calls ?? [];
  const earlierCalls = calls.length;
  const endFileWatch = await running.containerFiles?.watch();
  await using recorder = await Recorder.open(
    url,
    journey.port ?? 0,
    withCheckpoints(target, exchanges, PAUSES_MS[pauses], new PathTokens(secrets), service),
  ).catch((error: Error) => Promise.reject(new TestFailure("usage", `journeys.${name}: ${error.message}`)));
  await target.gate.asking(() => recorder.checkHost(service.target.file.start?.ready));
  const { origin } = recorder.url;
  const variables = { IDEMPROOF_URL: origin, [journey.urlVariable ?? "IDEMPROOF_URL"]: origin };
  const began = performance.now();
  const { process, log } = await running.commands.startTest(journey.command, recorder.url, variables);
  const { timeoutMs = HANGS_AFTER_MS } = journey;
  const { limits } = recorder;
  const isSilent = (): boolean => performance.now() - recorder.activeAt > timeoutMs;
  const isOver = () => process.exit !== null || signal.aborted || limits.refusal !== undefined || isSilent();
  {
    using _ = tellingCount(
      () => exchanges.length,
      (count) => tell(`recording ${name}: ${count}`),
    );
    await until(isOver, ENDLESS_TIMES * timeoutMs, QUIET_MS);
  }
  const { exit } = process;
  if (exit === null) await process.signal("SIGKILL");
  await process.exited;
  signal.throwIfAborted();
  await recorder.drained();
  await redactAgain(log, secrets);
  const test = `journeys.${name}: \`${journey.file ?? journey.command}\``;
  if (limits.refusal !== undefined) throw new TestFailure("usage", redacted(`${test} ${limits.refusal}`, secrets));
  const problem =
    exit === null
      ? `hangs. If it is only slow, raise journeys.${name}.timeoutMs, which is ${timeoutMs}`
      : exchanges.length === 0
        ? `sent no request to $IDEMPROOF_URL, and ended with ${exitInWords(exit)}. If it reads another variable or has a fixed port, set journeys.${name}.urlVariable or journeys.${name}.port`
        : exit.code !== 0 && `ended with ${exitInWords(exit)}. It must pass before its requests can be tested`;
  if (problem) {
    const lines = (await endOfLog(log)).trimEnd().split("\n").slice(-OUTPUT_LINES);
    const output = lines.join("") === "" ? "It wrote nothing" : `Its output (${log}):\n  ${lines.join("\n  ")}`;
    const cause = await failedProcessText(running, began);
    const advice = adviceOnResponses({
      dependencies: service.target.file.dependencies ?? {},
      calls: calls.slice(earlierCalls),
      requests: exchanges.map(testRequestOf),
      sources: service.target.sources ?? (() => []),
    });
    const headline = [`${cause}${test} ${problem}`, advice?.sentence ?? [], output].flat();
    const message = [headline.join(". "), ...(advice?.lines ?? [])].join("\n");
    const failure = new TestFailure("not-ready", redacted(message, secrets));
    failure.mayNeedHaste = exit !== null && exchanges.length > 0 && pauses !== "none";
    failure.hasRequests = exchanges.length > 0;
    throw failure;
  }
  const [first, last] = [exchanges[0], exchanges.at(-1)];
  const rows = first && last ? changedRows(first.before, last.settled) : [];
  target.gate.keepsRealTime = target.polls.mayFindLater(rows.flatMap(({ place, after }) => (after ? place : [])));
  await target.waits.settle(Math.max(END_TIMES * PAUSES_MS.short, PAUSES_MS[pauses]), POLL_MS_MAX);
  await endFileWatch?.();
  for (const queue of seenQueues(exchanges)) target.noise.varying[queue] = "write";
  return { exchanges, end: await target.state.checkpoint(), hasUpgrades: recorder.hasUpgrades };
}

function testRequestOf({ request: { method }, outcome, before }: Exchanged): TestRequest {
  const status = outcome?.kind === "responded" ? outcome.status : undefined;
  return { method, status, atMs: before.atMs - Date.now() + performance.now() };
}

/** Redacts the test's log once more, because a test may print a secret before a request reveals that it is one. */
export async function redactAgain(log: string, secrets: readonly string[]): Promise<void> {
  // A missing log needs no redaction.
  const text = await readFile(log, "utf8").catch(() => "");
  const clean = redacted(text, secrets);
  if (clean !== text) await writeFile(log, clean);
}

export function withCheckpoints(
  target: RestorableTarget,
  exchanges: (Exchanged & Work)[],
  pauseMs: number,
  tokens: PathTokens,
  service: RunContext,
): Around {
  const { dependencies: mocks, lineHook } = service.running;
  const newlyBroken = watchRules(service);
  const calls = mocks?.log.calls ?? [];
  const { gate } = target;
  /** The routes that did no work after their response. The recorder skips the pause for their later requests. */
  const prompt = new Set<string>();
  /**
   * The latest GET requests. The recorder did not wait for their background work, so they may still write. Each entry
   * has the checkpoint at the time of the response. A request with any method but GET empties the list.
   */
  const unpaused: { readonly route: string; readonly responded: Checkpoint }[] = [];
  return async (request, send) => {
    const message = { headers: request.headers, url: request.path, body: bodyTextOf(request) };
    for await (const body of allTextsOf(request)) {
      keepSecretsOf({ ...message, body });
      const times = (`${request.path} ${body}`.match(TIME) ?? []).map(epochMsOf);
      // Protect the request's timestamps from shifting, except those near the present, which every new row has too.
      for (const ms of times) if (Math.abs(ms - Date.now()) > NOW_MS) target.origin.namedTimes.add(ms);
    }
    await target.waits.untilUp();
    // A GET may write after its response, for example to count a visit.
    // Wait for such writes here, so that they are not recorded as effects of this request.
    const earlierGets = request.method === "GET" ? [] : unpaused.splice(0);
    if (earlierGets.length > 0) await target.waits.settle(pauseMs);
    const ofRequest = await lineHook?.coverage?.enter("request");
    const beganAt = performance.now();
    const before = await target.state.checkpoint();
    for (const one of earlierGets) target.promptRoutes.set(one.route, changedRows(one.responded, before).length === 0);
    const pathTokens = tokens.hideIn(request.path, before);
    tokens.learnFrom(message);
    gate.reset();
    const [from, earlierCalls] = [performance.now(), calls.length];
    // Hold back the service's log output until the secrets in the response are known and can be redacted.
    const outcome = await asLogin(async () => {
      const got = await gate.asking(send);
      if (got !== null) keepSecretsOfOutcome(got, request.path);
      return got;
    });
    const tookMs = performance.now() - from;
    if (outcome?.kind === "responded")
      tokens.learnFrom({ ...outcome, body: outcome.body.text, requested: request.path });
    const responded = await target.state.checkpoint();
    const hasMetTimer = target.clock.hasFiredSince(beganAt);
    const way = wayOf(gate.observed);
    const reads = gate.observed.flatMap(({ at, tables }) => (at.kind === "read" ? tables : []));
    const ofJob = await lineHook?.coverage?.enter("job");
    const route = `${pauseMs} ${request.method} ${withoutIds(request.path)} ${way}`;
    // To save time, do not pause after a GET that wrote nothing. Later replays still find any background work of it.
    const mayWork = pauseMs > 0 && (request.method !== "GET" || changedRows(before, responded).length > 0);
    if (mayWork) {
      const quietMs = prompt.has(route) || target.promptRoutes.get(route) ? QUIET_MS : pauseMs;
      // The recording must show a job that becomes due a moment later. An early poll would miss it.
      gate.keepsRealTime = target.waits.hasTimedRow;
      if (target.jobs.isKnown) await target.waits.drain(quietMs);
      await target.waits.settle(quietMs, POLL_MS_MAX);
      gate.job.noteEnd();
    }
    if (pauseMs > 0 && !mayWork && !target.promptRoutes.get(route)) unpaused.push({ route, responded });
    const settled = mayWork ? await target.state.checkpoint() : responded;
    const isPrompt = changedRows(responded, settled).length === 0;
    if (isPrompt) prompt.add(route);
    // A quick job may have ended before the response, and be slower in the next recording.
    const isAlwaysPrompt =
      isPrompt && gate.observed.every(({ at }) => !at.isLate) && target.promptRoutes.get(route) !== false;
    if (mayWork) target.promptRoutes.set(route, isAlwaysPrompt);
    const ofJobs = gate.observed.flatMap(({ at }) => (at.isLate && at.kind !== "read" ? (at.place ?? []) : []));
    const dependencies = [...new Set(calls.slice(earlierCalls).map(({ dependency }) => dependency))];
    exchanges.push({
      request,
      pathTokens,
      outcome,
      tookMs,
      before,
      responded,
      settled,
      hasMetTimer,
      gapMs: longestPauseMs(gate.timeline, gate.timeline),
      way,
      reads,
      steps: [...gate.observed],
      dependencies,
      ofJobs,
      breaks: await newlyBroken(before, settled),
      ...(ofRequest && ofJob && { windows: [ofRequest, ofJob] }),
    });
  };
}

/** How long the service must be idle after this request is sent again, for its background work to count as done. */
export function quietMsOf({ gapMs = 0 }: Exchanged): number {
  return gapMs < PAUSES_MS.short ? PAUSES_MS.short : gapMs + PAUSES_MS.short;
}

export function wayOf(steps: readonly ObservedStep[]): string {
  return [...new Set(steps.flatMap(({ at }) => (at.kind === "read" || at.isLate ? [] : at.statement?.name)))]
    .sort()
    .join();
}

/** The requests that ran on the same stores as this one. For a smoke test, those are all of its requests. */
export function sequenceOf<One extends Exchanged>({ inSuite }: Exchanged, all: readonly One[]): readonly One[] {
  return inSuite ? all.filter((one) => one.inSuite?.sequence === inSuite.sequence) : all;
}
