/**
 * Generates a synthetic history of a long run. In each burst of duplicates, one request executes and the others get a
 * conflict. Retries get the stored response, changed payloads are rejected, and some responses are lost. The same seed
 * gives the same file.
 */
import { closeSync, openSync, writeSync } from "node:fs";
import { type Random, randomOf } from "../../core/random.ts";
import { strict } from "../../model/contracts/strict.ts";
import { type Effect, type Event, HISTORY_FORMAT, type KeyRecord, type RunFacts } from "../../model/run/event.ts";
import type { Outcome, Payload } from "../../model/target/operation.ts";
import { attemptOf, type Operation, operationOf, RUN_ID, responsesOf, sentAt } from "./check-requests.ts";

export interface HistorySize {
  readonly keys: number;
  readonly attemptsPerKey: number;
  /** If true, all attempts with a key are concurrent. One executes, and the others get a conflict or no response. */
  readonly isOverlapping: boolean;
  readonly keysPerScenario: number;
  /** One in this many keys executes twice, so that the history has violations. With 0, no key does. */
  readonly doubledEvery: number;
}

const LOST_SHARE = 0.1;
const MISMATCH_SHARE = 0.05;
/** The share of lost responses where the client disconnected. Such attempts do not make the run inconclusive. */
const ABORTED_SHARE = 0.7;
/** The number of keys that have requests in flight at the same time. */
const KEYS_AT_ONCE = 32;
const BURST_MICROS = 100;
const EXECUTION_MICROS = 20_000;
const RETRY_MICROS = 3_000;
const FLUSHED_CHARACTERS = 4 * 1024 * 1024;

/** Returns the number of attempts. */
export function writeCheckHistory(path: string, size: HistorySize, seed: number): number {
  const random = randomOf(seed);
  const groundTruth: LastGroundTruth = { effects: [], records: [] };
  const lines = new LineFile(path);
  let [at, attempts] = [0, 0];
  lines.write({ type: "run", format: HISTORY_FORMAT, at, run: facts(seed) });
  for (let key = 0; key < size.keys; ) {
    const scenario = `scenario-${Math.floor(key / size.keysPerScenario) + 1}`;
    const until = Math.min(size.keys, key + size.keysPerScenario);
    lines.write({ type: "scenario", at, id: scenario, state: "started", ...WORDS });
    const writer = new ScenarioEvents(scenario, size, random, groundTruth);
    for (; key < until; key += KEYS_AT_ONCE) {
      const events: Event[] = [];
      for (let one = key; one < Math.min(until, key + KEYS_AT_ONCE); one += 1) events.push(...writer.ofKey(one, at));
      events.sort((one, other) => one.at - other.at);
      for (const event of events) lines.write(event);
      at = (events.at(-1)?.at ?? at) + RETRY_MICROS;
    }
    key = until;
    attempts += writer.attempts;
    lines.write({ type: "scenario", at, id: scenario, state: "finished" });
  }
  lines.write({
    type: "observed",
    at,
    scenario: null,
    stage: "calm",
    books: { ...groundTruth, quiet: true, failure: null },
  });
  lines.write({ type: "ended", at, ending: "done", message: null });
  lines.close();
  return attempts;
}

const WORDS = { title: "Duplicates and retries", requirement: "All of it", exercises: ["at-most-one-effect"] } as const;

interface LastGroundTruth {
  readonly effects: Effect[];
  readonly records: KeyRecord[];
}

/** Makes the events of one scenario, key by key. */
class ScenarioEvents {
  readonly #scenario: string;
  readonly #size: HistorySize;
  readonly #random: Random;
  readonly #groundTruth: LastGroundTruth;
  attempts = 0;

  constructor(scenario: string, size: HistorySize, random: Random, groundTruth: LastGroundTruth) {
    this.#scenario = scenario;
    this.#size = size;
    this.#random = random;
    this.#groundTruth = groundTruth;
  }

  ofKey(number: number, from: number): readonly Event[] {
    const random = this.#random;
    const operation = operationOf(number, random);
    const responses = responsesOf(operation);
    const { attemptsPerKey, isOverlapping } = this.#size;
    const count = isOverlapping ? attemptsPerKey : 2 + random.below(2 * attemptsPerKey - 3);
    const atOnce = isOverlapping ? count : 1 + random.below(count);
    const events: Event[] = [];
    const start = from + random.below(BURST_MICROS);
    const end = start + EXECUTION_MICROS;
    for (let index = 0; index < atOnce; index += 1) {
      const at = start + Math.floor((index * BURST_MICROS) / atOnce);
      const isFirst = index === 0;
      const completedAt = isFirst ? end : at + RETRY_MICROS + random.below(EXECUTION_MICROS - 2 * RETRY_MICROS);
      this.#attempt(
        events,
        operation,
        { kind: "original" },
        at,
        completedAt,
        isFirst ? responses.first : responses.conflict,
      );
    }
    let at = end + RETRY_MICROS;
    for (let index = atOnce; index < count; index += 1, at += 2 * RETRY_MICROS) {
      const isOther = random.next() < MISMATCH_SHARE;
      const payload: Payload = { kind: isOther ? "other" : "original" };
      const outcome = isOther ? responses.mismatch : responses.replay;
      this.#attempt(events, operation, payload, at, at + RETRY_MICROS, outcome);
    }
    this.#addToGroundTruth(operation, number);
    return events;
  }

  #attempt(
    events: Event[],
    operation: Operation,
    payload: Payload,
    at: number,
    completedAt: number,
    response: Outcome,
  ): void {
    this.attempts += 1;
    const isLost = this.#random.next() < LOST_SHARE;
    const reason = isLost && this.#random.next() < ABORTED_SHARE ? "aborted" : "reset";
    const attempt = attemptOf(
      `${this.#scenario}#${this.attempts}`,
      this.#scenario,
      operation,
      payload,
      this.attempts % 2,
    );
    const outcome: Outcome = isLost ? { kind: "indeterminate", reason } : sentAt(response, at, completedAt);
    events.push({ type: "invoked", at, attempt });
    events.push({ type: "completed", at: completedAt, attemptId: attempt.id, outcome });
  }

  #addToGroundTruth({ id, key, reference }: Operation, number: number): void {
    const { doubledEvery } = this.#size;
    const effect = { operation: reference, columns: { id, amount: "1999", currency: "usd", item: "book" } };
    this.#groundTruth.effects.push(effect);
    if (doubledEvery > 0 && number % doubledEvery === doubledEvery - 1) this.#groundTruth.effects.push(effect);
    this.#groundTruth.records.push({ key, state: "completed" });
  }
}

function facts(seed: number): RunFacts {
  const endpoint = { success: [201], invalidStatus: [400], answer: null, slowMs: null };
  return {
    runId: RUN_ID,
    seed,
    startedAt: "2026-12-01T00:00:00Z",
    version: "0.0.0",
    target: "written by the benchmark",
    command: "npm run bench:check",
    urls: ["http://127.0.0.1:1/", "http://127.0.0.1:2/"],
    callers: ["alice", "bob"],
    callerHeaders: { alice: ["authorization"], bob: ["authorization"] },
    endpoints: { "create-order": endpoint, "create-refund": endpoint },
    contract: strict,
    books: { effects: true, records: true },
    completedStates: ["completed"],
  };
}

/** Writes events to a file as JSON lines, with buffering. */
class LineFile {
  readonly #descriptor: number;
  #waiting: string[] = [];
  #characters = 0;

  constructor(path: string) {
    this.#descriptor = openSync(path, "w");
  }

  write(event: Event): void {
    const line = `${JSON.stringify(event)}\n`;
    this.#waiting.push(line);
    this.#characters += line.length;
    if (this.#characters >= FLUSHED_CHARACTERS) this.#flush();
  }

  close(): void {
    this.#flush();
    closeSync(this.#descriptor);
  }

  #flush(): void {
    const bytes = Buffer.from(this.#waiting.join(""));
    for (let written = 0; written < bytes.length; ) written += writeSync(this.#descriptor, bytes, written);
    this.#waiting = [];
    this.#characters = 0;
  }
}
