/**
 * Sends one request of each operation that has no failpoints, and the same request again, and remembers their statements.
 * Faults can then be placed between them.
 */

import { setTimeout as sleep } from "node:timers/promises";
import {
  type Moments,
  momentsOfFirstUse,
  momentsOfReplay,
  momentsOfTakeover,
  type SeenStatement,
} from "../gate/moments.ts";
import { readStatement } from "../gate/statement.ts";
import type { StatementFailpoints } from "../lab/statement-failpoints.ts";
import { assumedLeaseMs, isFinal, isToldToWait } from "../model/run/patience.ts";
import type { AttemptPlan } from "../model/run/scenario.ts";
import type { Outcome } from "../model/target/operation.ts";
import type { TargetOperation } from "../model/target/target.ts";
import { AttemptBuilder } from "./attempt-builder.ts";
import { momentOfEffectCommit } from "./effect-commit.ts";
import { plainWritesOf } from "./plain-writes.ts";
import type { RunSize } from "./plan-context.ts";
import { sendAttempt } from "./send-attempt.ts";
import type { Stage } from "./stage.ts";

const SCENARIO = "statements";
const REPLICA = 0;

/** A takeover is learned if its lease is short. */
const LEASE_MS_MAX = 2_000;
const LEASE_MARGIN_MS = 100;
/** A request that takes its time. */
const SLOW_MS = 250;
/** Some targets hold duplicates back before they refuse them. A slow request must take longer than that. */
const TOLD_MS_MAX = 600;
const TOLD_SHARE = 1.5;
/** A request whose statements were refused may end its process a moment later. */
const UNDOING_MS = 100;

/**
 * Every copy of a target makes the same statements, so one of them is asked. `withTakeovers`: these take as long as
 * a lease.
 */
export async function learnStatements(
  stages: readonly Stage[],
  withTakeovers: boolean,
): Promise<Pick<RunSize, "holdsDuplicates">> {
  const [first, ...others] = stages.filter(({ running }) => running.statements !== null);
  const statements = first?.running.statements;
  if (first === undefined || !statements) return {};
  const { supervision } = first.running;
  // A refused statement can end a replica. No scenario has begun, so its end is not recorded.
  const unfollow = supervision?.follow({ isDisturbed: () => true, ended: () => undefined, returned: () => undefined });
  const lessons = Object.entries(first.target.file.operations)
    .filter(([, operation]) => needsStatements(operation))
    .map(([endpoint, { failpoints }]) => new Lesson(first, statements, endpoint, failpoints === undefined));
  for (const lesson of lessons) await lesson.learnUses();
  const toldMs = await lessons.find((lesson) => lesson.canBeHeld)?.toldToWaitMs();
  const leastMs = Math.min(SLOW_MS, documentedLeaseMs(first) / 4);
  statements.slowDown(Math.round(Math.max(leastMs, TOLD_SHARE * (toldMs ?? 0))));
  if (withTakeovers) await learnTakeovers(first, lessons);
  await sleep(UNDOING_MS, undefined, { signal: first.signal });
  await supervision?.settled();
  unfollow?.();
  for (const { running } of others) if (running.statements !== null) statements.teach(running.statements);
  return { holdsDuplicates: toldMs === null };
}

function documentedLeaseMs({ target: { contract } }: Stage): number {
  return contract.leaseMs === "undocumented" ? Infinity : contract.leaseMs;
}

/** Does the target file leave something out that statements can bring about? */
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

/** What is learned of one operation. */
class Lesson {
  readonly #stage: Stage;
  readonly #statements: StatementFailpoints;
  readonly #endpoint: string;
  readonly #isBare: boolean;
  readonly #builder: AttemptBuilder;
  #firstUse: readonly SeenStatement[] = [];
  #moments: Moments = new Map();

  constructor(stage: Stage, statements: StatementFailpoints, endpoint: string, isBare: boolean) {
    this.#stage = stage;
    this.#statements = statements;
    this.#endpoint = endpoint;
    this.#isBare = isBare;
    this.#builder = new AttemptBuilder(stage, SCENARIO);
  }

  /** Can a request lose its holder, so that others find its claim? */
  get leavesClaims(): boolean {
    return this.#isBare && (this.#moments.get("claimed")?.isPublished ?? false);
  }

  async learnUses(): Promise<void> {
    // The first request on a connection may prepare it.
    await this.#send("before");
    this.#firstUse = await this.#send("used");
    const replay = await this.#send("used");
    const { effects } = this.#stage.target.file;
    const tables = effects !== undefined && "sql" in effects ? readStatement(effects.sql).reads : [];
    this.#statements.writes.set(this.#endpoint, plainWritesOf(this.#firstUse, tables));
    this.#learn(
      momentsOfFirstUse(this.#firstUse, tables),
      momentOfEffectCommit(this.#firstUse, tables),
      momentsOfReplay(replay),
    );
  }

  get canBeHeld(): boolean {
    return this.#isBare && this.#statements.workPhaseOf(this.#endpoint) !== null;
  }

  /** After what time a duplicate of a request in flight is told to wait. Null: it is not. */
  async toldToWaitMs(): Promise<number | null> {
    const { contract } = this.#stage.target;
    const { answers } = contract.inFlight;
    const phase = this.#statements.workPhaseOf(this.#endpoint);
    if (phase === null || (answers !== "undocumented" && answers.length === 0)) return null;
    const limitMs = Math.min(TOLD_MS_MAX, documentedLeaseMs(this.#stage) / 2);
    let toldMs: number | null = null;
    await this.#hang("slow", phase, async () => {
      const from = performance.now();
      const outcome = await this.#request("slow", limitMs);
      if (isToldToWait(contract, outcome)) toldMs = performance.now() - from;
    });
    return toldMs;
  }

  loseHolder(): Promise<void> {
    return this.#hang("lost", "claimed", async () => undefined);
  }

  /** The request hangs at this phase, and never goes on. */
  async #hang(operation: string, phase: string, meanwhile: () => Promise<void>): Promise<void> {
    await this.#builder.prepare([this.#planOf(operation)]);
    const { uuid: key } = this.#builder.namesOf(this.#nameOf(operation));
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
    const seen = await this.#send("lost");
    // A lease that is not documented may still run. Then these are the statements of a conflict.
    const isTakenOver = isFinal(this.#stage.target.contract, await this.#request("lost"));
    if (isTakenOver) this.#learn(momentsOfTakeover(seen, this.#firstUse));
  }

  #learn(...found: readonly Moments[]): void {
    this.#moments = new Map([this.#moments, ...found].flatMap((moments) => [...moments]));
    this.#statements.learn(this.#endpoint, this.#moments, this.#isBare);
  }

  #nameOf(operation: string): string {
    return `${this.#endpoint}-${operation}`;
  }

  async #send(operation: string): Promise<readonly SeenStatement[]> {
    await this.#builder.prepare([this.#planOf(operation)]);
    const { uuid: key, reference } = this.#builder.namesOf(this.#nameOf(operation));
    const sender = { key, reference, endpoint: this.#endpoint };
    return this.#statements.statementsOf(sender, async () => {
      await this.#request(operation);
    });
  }

  #planOf(operation: string): AttemptPlan {
    const [caller = ""] = Object.keys(this.#stage.target.file.callers);
    return { operation: this.#nameOf(operation), endpoint: this.#endpoint, caller, replica: REPLICA };
  }

  #request(operation: string, timeoutMs = this.#stage.timeoutMs): Promise<Outcome> {
    const built = this.#builder.build(this.#planOf(operation));
    this.#statements.expect(built.attempt);
    return sendAttempt({ ...this.#stage, timeoutMs }, built);
  }
}
