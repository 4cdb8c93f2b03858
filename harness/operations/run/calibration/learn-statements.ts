/**
 * Records the store statements of a request and its retry, for each operation without failpoints. Faults can then be
 * injected between these statements.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { stretchedMs } from "../../../model/run/load.ts";
import type { PlainWrite } from "../../../model/run/plain-write.ts";
import { assumedLeaseMs, isFinal, isToldToWait } from "../../../model/run/retry-policy.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { matches, type ResponsePattern } from "../../../model/target/contract.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import type { TargetOperation } from "../../../model/target/target.ts";
import {
  anonymousWritesOf,
  type Habits,
  habitsOf,
  isOwn,
  recurringOf,
  type Sighting,
  type Sightings,
  withUnnamedStart,
} from "../../../service/statements/own-statements.ts";
import type { StatementFailpoints } from "../../../service/statements/statement-failpoints.ts";
import { placesOf } from "../../../service/statements/statement-places.ts";
import {
  type Moments,
  momentsOfFirstUse,
  momentsOfReplay,
  momentsOfTakeover,
  type SeenStatement,
} from "../../../service/store-proxy/moments.ts";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { momentOfEffectCommit } from "../faults/effect-commit.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { withIds } from "../sending/request-identity.ts";
import { sendAttempt } from "../sending/send-attempt.ts";
import type { Stage } from "../stage.ts";
import { untilLateCommit } from "./late-commit.ts";
import { firstCallerOf } from "./plain-request.ts";
import { leavesEffectOpen, ownAndElsewhere, plainWritesOf } from "./plain-writes.ts";
import { stillProcessingIn } from "./still-processing.ts";

const SCENARIO = "statements";
const REPLICA = 0;

/**
 * The longest lease that calibration waits for, to learn the statements with which a retry takes over an expired key.
 */
const LEASE_MS_MAX = 2_000;
const LEASE_MARGIN_MS = 100;
/** The duration of a deliberately slow request. */
const SLOW_MS = 250;
/**
 * Limit for the wait for a duplicate's response. Some targets delay duplicates before they refuse them, and a slow
 * request must outlast that delay.
 */
const TOLD_MS_MAX = 600;
const TOLD_SHARE = 1.5;
/** How long to wait for a crash: a refused statement may end the service's process a moment later. */
const UNDOING_MS = 100;
/** The longest time to watch the statements that idle replicas send. */
const IDLE_MS_MAX = 5_000;

export interface StatementLesson {
  readonly byEndpoint: ReadonlyMap<string, OperationStatements>;
  /** The duration of a deliberately slow request. */
  readonly slowMs: number;
  /** True if a concurrent duplicate gets no conflict response while the first request is running. */
  readonly holdsDuplicates: boolean;
  /** The response to a duplicate in flight, if that response has a success status. */
  readonly stillProcessing?: ResponsePattern;
}

export interface OperationStatements {
  readonly moments: Moments;
  /** The operation declares no failpoints. */
  readonly isBare: boolean;
  readonly habits: Habits;
  readonly writes: readonly PlainWrite[];
  readonly effectTables: readonly string[];
  /** The response arrived while the transaction of the effect was still open. */
  readonly isCommitLate: boolean;
}

/**
 * Observes one environment, because all send the same statements. With `withTakeovers`, it also learns the statements
 * of a takeover, which means waiting for a lease. Returns null if no environment has a store proxy.
 */
export async function learnStatements(
  stages: readonly Stage[],
  withTakeovers: boolean,
): Promise<StatementLesson | null> {
  const first = stages.find(({ running }) => running.statements !== null);
  const statements = first?.running.statements;
  if (first === undefined || !statements) return null;
  const { supervision } = first.running;
  // A refused statement can crash a replica. Do not record that crash, because no scenario has begun.
  const unfollow = supervision?.follow({ isDisturbed: () => true, ended: () => undefined, returned: () => undefined });
  const lessons = Object.entries(first.target.file.operations)
    .filter(([, operation]) => needsStatements(operation))
    .map(([endpoint, { failpoints }]) => new Lesson(first, statements, endpoint, failpoints === undefined));
  for (const lesson of lessons) await lesson.learnUses();
  const duplicate = await lessons.find((lesson) => lesson.canBeHeld)?.duplicateInFlight();
  const stillProcessing = duplicate && stillProcessingOf(first, duplicate.outcome, lessons);
  const isTold = duplicate && (stillProcessing || isToldToWait(first.target.contract, duplicate.outcome));
  const toldMs = isTold ? duplicate.ms : duplicate === undefined ? undefined : null;
  const leastMs = Math.min(SLOW_MS, documentedLeaseMs(first) / 4);
  if (withTakeovers) await learnTakeovers(first, lessons);
  if (lessons.some(({ hasHung }) => hasHung)) await sleep(UNDOING_MS, undefined, { signal: first.signal });
  unfollow?.();
  await supervision?.settled();
  return {
    byEndpoint: new Map(lessons.flatMap((lesson) => lesson.entries)),
    slowMs: Math.round(Math.max(leastMs, TOLD_SHARE * (toldMs ?? 0))),
    holdsDuplicates: toldMs === null,
    ...(stillProcessing && { stillProcessing }),
  };
}

/**
 * Finds a success response that means "still processing". Returns null for messages and jobs, because their senders
 * treat every success status as a success.
 */
function stillProcessingOf({ target, secrets }: Stage, duplicate: Outcome, lessons: readonly Lesson[]) {
  const { contract, file } = target;
  const operations = Object.values(file.operations);
  if (contract.inFlight.answers !== "undocumented" || file.deliveries !== undefined) return null;
  if (lessons.length < operations.length || operations.some(({ pending }) => pending !== undefined)) return null;
  const found = stillProcessingIn(
    duplicate,
    lessons.flatMap(({ finished }) => finished),
  );
  const shown = redactedOutcome(duplicate, secrets, file.redact);
  return found !== null && shown.kind === "responded" && matches(found, shown) ? found : null;
}

function documentedLeaseMs({ target: { contract } }: Stage): number {
  return contract.leaseMs === "undocumented" ? Infinity : contract.leaseMs;
}

/**
 * Whether the operation lacks `slow`, `fails`, or `failpoints`. The store proxy can replace these by delaying or
 * failing statements.
 */
export function needsStatements({ slow, fails, failpoints }: TargetOperation): boolean {
  return slow === undefined || fails === undefined || failpoints === undefined;
}

async function learnTakeovers({ target, signal }: Stage, lessons: readonly Lesson[]): Promise<void> {
  const leaseMs = assumedLeaseMs(target.contract);
  if (leaseMs > LEASE_MS_MAX) return;
  const leaving = lessons.filter((lesson) => lesson.leavesClaims);
  if (leaving.length === 0) return;
  for (const lesson of leaving) await lesson.loseHolder();
  await sleep(leaseMs + LEASE_MARGIN_MS, undefined, { signal });
  for (const lesson of leaving) await lesson.learnTakeover();
}

interface Uses extends Sightings {
  readonly replay: readonly Sighting[];
  /** The same samples, extended by the statements between the response and the commit. */
  readonly untilCommit: Pick<Sightings, "first" | "second">;
}

/** Learns the statements of one operation. */
class Lesson {
  readonly #stage: Stage;
  readonly #statements: StatementFailpoints;
  readonly #endpoint: string;
  readonly #isBare: boolean;
  readonly #builder: AttemptBuilder;
  #firstUse: readonly SeenStatement[] = [];
  #moments: Moments = new Map();
  #uses: Pick<OperationStatements, "habits" | "writes" | "effectTables" | "isCommitLate"> | null = null;
  /** True once the proxy has paused a request at a statement and then failed that statement. */
  hasHung = false;
  /** The responses to the operation's plain requests and to a replay. */
  readonly finished: Outcome[] = [];

  constructor(stage: Stage, statements: StatementFailpoints, endpoint: string, isBare: boolean) {
    this.#stage = stage;
    this.#statements = statements;
    this.#endpoint = endpoint;
    this.#isBare = isBare;
    this.#builder = new AttemptBuilder(stage, SCENARIO);
  }

  /** The endpoint and its statements so far, as map entries. Empty before `learnUses`. */
  get entries(): readonly (readonly [string, OperationStatements])[] {
    if (this.#uses === null) return [];
    return [[this.#endpoint, { ...this.#uses, moments: this.#moments, isBare: this.#isBare }]];
  }

  /** Whether an interrupted request can leave a claim on its key that other requests see. */
  get leavesClaims(): boolean {
    return this.#isBare && (this.#moments.get("claimed")?.isPublished ?? false);
  }

  async learnUses(): Promise<void> {
    const sightings = await this.#twoUses();
    const ofTimers = this.#stage.running.storeProxies.flatMap(({ backgroundWrites }) => [...backgroundWrites]);
    const replay = sightings.replay.filter(isOwn);
    const { effects } = this.#stage.target.file;
    const tables =
      effects !== undefined && "sql" in effects ? readStatement(effects.sql).reads : await this.#sampledTables();
    const isCommitLate = [sightings.first, sightings.second].some((one) =>
      leavesEffectOpen(withUnnamedStart(one), tables),
    );
    this.#firstUse = recurringOf(isCommitLate ? { ...sightings, ...sightings.untilCommit } : sightings);
    this.#uses = {
      habits: { ...habitsOf(sightings, ofTimers), places: placesOf(sightings) },
      writes: plainWritesOf(ownAndElsewhere(sightings), tables),
      effectTables: tables,
      isCommitLate,
    };
    this.#learn(
      momentsOfFirstUse(this.#firstUse, tables),
      momentOfEffectCommit(this.#firstUse, tables),
      momentsOfReplay(replay),
    );
  }

  async #sampledTables(): Promise<readonly string[]> {
    return (await this.#stage.state.tables?.effectTablesOf(this.#endpoint)) ?? [];
  }

  async #twoUses(): Promise<Uses> {
    await this.#builder.prepare([this.#planOf("before"), this.#planOf("used")]);
    const from = performance.now();
    const [first, second] = [await this.#send("before"), await this.#send("used")];
    const untilCommit = { first: first.untilCommit, second: second.untilCommit };
    const seen = { first: first.untilResponse, second: second.untilResponse, idle: [], untilCommit };
    // Observe the idle service for as long as both requests took. A timer that fired during both will fire again.
    const idleMs = Math.min(performance.now() - from, IDLE_MS_MAX);
    const replay = (await this.#send("used")).untilResponse;
    if (anonymousWritesOf(seen).length === 0) return { ...seen, replay };
    const wait = () => sleep(idleMs, undefined, { signal: this.#stage.signal });
    return { ...seen, replay, idle: await this.#watch("used", wait) };
  }

  get canBeHeld(): boolean {
    return this.#isBare && this.#statements.workPhaseOf(this.#endpoint) !== null;
  }

  /** Returns the outcome and duration of a duplicate of a request in flight, or null if no duplicate was sent. */
  async duplicateInFlight(): Promise<{ readonly outcome: Outcome; readonly ms: number } | null> {
    const { contract } = this.#stage.target;
    const { answers } = contract.inFlight;
    const phase = this.#statements.workPhaseOf(this.#endpoint);
    if (phase === null || (answers !== "undocumented" && answers.length === 0)) return null;
    const limitMs = Math.min(stretchedMs(TOLD_MS_MAX, this.#stage.timeoutMs), documentedLeaseMs(this.#stage) / 2);
    let duplicate = null;
    await this.#hang("slow", phase, async () => {
      const from = performance.now();
      const outcome = await this.#request("slow", limitMs);
      duplicate = { outcome, ms: performance.now() - from };
    });
    return duplicate;
  }

  loseHolder(): Promise<void> {
    return this.#hang("lost", "claimed", async () => undefined);
  }

  /** Sends a request, stops it permanently at `phase`, and runs `meanwhile` there. */
  async #hang(operation: string, phase: string, meanwhile: () => Promise<void>): Promise<void> {
    await this.#builder.prepare([this.#planOf(operation)]);
    const { uuid: key } = this.#builder.namesOf(this.#nameOf(operation));
    this.hasHung = true;
    let heal = (): void => undefined;
    heal = this.#statements.arm({ key, phase, pass: 1 }, async () => {
      await meanwhile();
      setImmediate(heal);
      return { do: "hang" };
    });
    await this.#request(operation);
    heal();
  }

  async learnTakeover(): Promise<void> {
    const seen = (await this.#send("lost")).untilResponse.filter(isOwn);
    // An undocumented lease may not have expired yet. The statements then show a conflict, not a takeover.
    const isTakenOver = isFinal(this.#stage.target.contract, await this.#request("lost"));
    if (isTakenOver) this.#learn(momentsOfTakeover(seen, this.#firstUse));
  }

  /** Passes the statements of each phase to the proxy at once, so that it can hold the next request at one of them. */
  #learn(...found: readonly Moments[]): void {
    this.#moments = new Map([this.#moments, ...found].flatMap((moments) => [...moments]));
    this.#statements.learn(this.#endpoint, this.#moments, this.#isBare);
  }

  #nameOf(operation: string): string {
    return `${this.#endpoint}-${operation}`;
  }

  async #send(operation: string): Promise<Record<"untilResponse" | "untilCommit", readonly Sighting[]>> {
    await this.#builder.prepare([this.#planOf(operation)]);
    let untilResponse: readonly Sighting[] = [];
    let late: readonly Sighting[] = [];
    await this.#watch(operation, async (seen) => {
      this.finished.push(await this.#request(operation));
      untilResponse = [...seen];
      late = await untilLateCommit(seen, this.#stage.signal);
    });
    return { untilResponse, untilCommit: [...untilResponse, ...late] };
  }

  #watch(operation: string, work: (seen: readonly Sighting[]) => Promise<unknown>): Promise<readonly Sighting[]> {
    const { uuid: key, reference } = this.#builder.namesOf(this.#nameOf(operation));
    return this.#statements.statementsOf({ key, reference, endpoint: this.#endpoint }, work);
  }

  #planOf(operation: string): AttemptPlan {
    const caller = firstCallerOf(this.#stage);
    return { operation: this.#nameOf(operation), endpoint: this.#endpoint, caller, replica: REPLICA };
  }

  #request(operation: string, timeoutMs = this.#stage.timeoutMs): Promise<Outcome> {
    const built = this.#builder.build(this.#planOf(operation));
    const end = this.#statements.expect(withIds(this.#stage, built.attempt));
    return sendAttempt({ ...this.#stage, timeoutMs }, built).finally(end);
  }
}
