/** Builds small histories for tests. Every field has a default, so that a test names only what matters to it. */

import { historyOf } from "../../history/history-builder.ts";
import { neutral } from "../../model/contracts/neutral.ts";
import { strict } from "../../model/contracts/strict.ts";
import type { Account, Call, CallResult, Charge } from "../../model/run/account.ts";
import {
  type Effect,
  type Event,
  type GroundTruthReading,
  HISTORY_FORMAT,
  type KeyRecord,
  type RaceReceipt,
  type RunFacts,
} from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import type { Contract } from "../../model/target/contract.ts";
import { type Attempt, fingerprintOf, type Headers, type Outcome, type Payload } from "../../model/target/operation.ts";

export const SCENARIO = "tested";

/** A response with a JSON body. */
export function answer(status: number, body: unknown = {}, headers: Headers = {}): Outcome {
  const text = JSON.stringify(body);
  return { kind: "responded", status, headers, body: { text, bytes: Buffer.byteLength(text) } };
}

/**
 * Adds spaces to the JSON body of a response. This simulates a replay from a store that parses and re-serializes JSON.
 */
export function respelled(outcome: Outcome): Outcome {
  if (outcome.kind !== "responded") return outcome;
  const text = outcome.body.text.replaceAll(/([:,])/g, "$1 ");
  return { ...outcome, body: { text, bytes: Buffer.byteLength(text) } };
}

export const lost: Outcome = { kind: "indeterminate", reason: "reset" };

/** The time at which a test history ends, and at which its final database snapshot is taken. */
const LAST_MS = 1_000;

export interface FaultSketch {
  readonly replica?: number;
  readonly link?: string;
  readonly operation?: string;
  readonly phase?: string;
  readonly label?: string;
  readonly isControl?: boolean;
}

export interface CallSketch {
  readonly result: CallResult | "query-in-flight";
  readonly key?: string | null;
  readonly reference?: string;
}

export interface AttemptSketch {
  readonly operation?: string;
  readonly reference?: string;
  readonly key?: string | null;
  readonly caller?: string;
  readonly endpoint?: string;
  readonly query?: string;
  readonly replica?: number;
  readonly payload?: Payload;
  readonly condition?: Attempt["condition"] | undefined;
  readonly malformed?: Attempt["malformed"] | undefined;
  readonly forged?: boolean;
  readonly persistent?: boolean;
  readonly credential?: number;
  readonly body?: string;
}

/**
 * A builder for test histories. Its methods take times in milliseconds for readability, and store them as microseconds.
 */
export class HistorySketch {
  readonly #events: Event[] = [];
  #attempts = 0;
  #contract: Contract = strict;
  #exercises: string[] = [];
  #groundTruth: RunFacts["books"] = { effects: true, records: true };
  #account: Account | null = null;
  #last: GroundTruthReading | null = null;
  #response: Readonly<Record<string, string>> | null = null;
  #slowMs: number | null = null;
  #plainTotals: Readonly<Record<string, string>> | null = null;
  #totals: readonly Effect[] = [];

  #isReceiver = false;
  #lacksContract = false;

  /** Marks the service as a message receiver, so that each operation is a message delivery. */
  receiver(): this {
    this.#isReceiver = true;
    return this;
  }

  contract(changes: Partial<Contract>): this {
    this.#contract = { ...this.#contract, ...changes };
    return this;
  }

  /** Makes this a run whose user named no contract. */
  withoutContract(): this {
    this.#lacksContract = true;
    return this.contract(neutral);
  }

  exercises(...ids: string[]): this {
    this.#exercises = ids;
    return this;
  }

  withoutGroundTruth(): this {
    this.#groundTruth = { effects: false, records: false };
    return this;
  }

  /** Sets where in the response each column of an effect appears. */
  answers(columns: Readonly<Record<string, string>>): this {
    this.#response = columns;
    return this;
  }

  /** Sets the duration of a deliberately slow request to the `create` endpoint. */
  slow(ms: number): this {
    this.#slowMs = ms;
    return this;
  }

  /** Adds an attempt that lasts from `from` to `until`. If `until` is null, the attempt never completes. */
  attempt(sketch: AttemptSketch, from: number, until: number | null, outcome: Outcome = answer(201)): this {
    this.#attempts += 1;
    const operation = sketch.operation ?? "op";
    const reference = sketch.reference ?? operation;
    const payload = sketch.payload ?? { kind: "original" };
    const attempt: Attempt = {
      id: `a${this.#attempts}`,
      scenario: SCENARIO,
      operation,
      reference,
      endpoint: sketch.endpoint ?? "create",
      key: sketch.key === undefined ? "key" : sketch.key,
      caller: sketch.caller ?? "alice",
      query: sketch.query ?? "",
      replica: sketch.replica ?? 0,
      payload,
      fingerprint: fingerprintOf(payload, reference),
      condition: sketch.condition ?? null,
      malformed: sketch.malformed ?? null,
      forged: sketch.forged ?? false,
      persistent: sketch.persistent ?? false,
      ...(sketch.credential !== undefined && { credential: sketch.credential }),
      request: { method: "POST", path: "/orders", headers: {}, body: sketch.body ?? JSON.stringify({ reference }) },
    };
    this.#events.push({ type: "invoked", at: from * 1000, attempt });
    if (until !== null) this.#events.push({ type: "completed", at: until * 1000, attemptId: attempt.id, outcome });
    return this;
  }

  receipt(receipt: Partial<RaceReceipt>): this {
    const plain: RaceReceipt = {
      scenario: SCENARIO,
      attempts: [],
      gate: "last-body-byte",
      releaseSpreadMicros: 100,
      arrivalSpreadMicros: 100,
      closestMicros: 10,
      inFlight: 2,
      measuredBy: "target",
      replicas: [0],
    };
    this.#events.push({ type: "released", at: 0, receipt: { ...plain, ...receipt } });
    return this;
  }

  /** Adds any event. Use it for events that have no builder method. */
  event(event: Event): this {
    this.#events.push(event);
    return this;
  }

  paused(replica: number, from: number, until: number | null): this {
    return this.fault("pause-replica", { replica }, from, until);
  }

  /** Adds a fault that is active from `from` to `until`. If `until` is null, the fault never ends. */
  fault(fault: string, place: FaultSketch, from: number, until: number | null): this {
    const id = `f${this.#events.length}`;
    const event = { type: "fault", scenario: SCENARIO, id, fault, ...place, replica: place.replica ?? null } as const;
    this.#events.push({ ...event, at: from * 1000, state: "injected" });
    if (until !== null) this.#events.push({ ...event, at: until * 1000, state: "healed" });
    return this;
  }

  /**
   * Sets the calls that the payment processor has recorded by the end of the run. `result` is the outcome of a charge
   * (such as `charged` or `declined`) or of a status query (`found`, `unknown`, or `query-in-flight`). The default key
   * is "derived".
   */
  account(calls: readonly CallSketch[]): this {
    const charges: Charge[] = [];
    const noted = calls.map(({ result, key = "derived", reference = "op" }): Call => {
      const isQuery = result === "found" || result === "unknown" || result === "query-in-flight";
      if (result === "charged" || result === "declined") {
        const status = result === "charged" ? "succeeded" : "declined";
        charges.push({ id: `ch${charges.length}`, key, reference, amount: "1999", currency: "usd", status });
      }
      return {
        kind: isQuery ? "query" : "charge",
        key,
        reference: result === "unknown" ? null : reference,
        result: result === "query-in-flight" ? "in-flight" : result,
        charge: null,
      };
    });
    this.#groundTruth = { ...this.#groundTruth, downstream: true };
    this.#account = { calls: noted, charges };
    return this;
  }

  /** Adds a reading of the database during the scenario. The reading begins at `from` and ends at `at`. */
  observed(at: number, effects: readonly Effect[], records: readonly KeyRecord[] = [], from: number = at): this {
    const books = { effects, records, quiet: false, failure: null };
    this.#events.push({ type: "observed", at: at * 1000, from: from * 1000, scenario: SCENARIO, books });
    return this;
  }

  /** Sets the final database snapshot. If a test does not call this method, the effects count as unknown. */
  books(
    effects: readonly Effect[],
    { quiet = true, records = [] }: { quiet?: boolean; records?: readonly KeyRecord[] } = {},
  ): this {
    this.#last = { effects, records, quiet, failure: null };
    return this;
  }

  /**
   * `plain` has the totals after one plain `create` request. `last` has each operation's totals in the last reading.
   */
  totals(plain: Readonly<Record<string, string>>, last: readonly Effect[]): this {
    this.#groundTruth = { ...this.#groundTruth, totals: true };
    this.#plainTotals = plain;
    this.#totals = last;
    return this;
  }

  events(): readonly Event[] {
    const account = {
      ...(this.#account && { account: this.#account }),
      ...(this.#plainTotals && { totals: this.#totals }),
    };
    const last: readonly Event[] =
      this.#last === null
        ? []
        : [{ type: "observed", at: LAST_MS * 1000, scenario: null, books: { ...this.#last, ...account } }];
    const run: RunFacts = {
      runId: "run",
      seed: 1,
      startedAt: "2026-12-01T00:00:00Z",
      version: "0.0.0",
      target: "sketch",
      command: "idemproof run",
      urls: ["http://127.0.0.1:1/"],
      callers: ["alice", "bob"],
      callerHeaders: { alice: [], bob: [] },
      endpoints: {
        create: {
          success: [201],
          invalidStatus: [400],
          answer: this.#response,
          slowMs: this.#slowMs,
          ...(this.#plainTotals && { totals: { request: '/orders {"reference":""}', columns: this.#plainTotals } }),
        },
        refund: { success: [201], invalidStatus: [400], answer: this.#response, slowMs: null },
        charge: { success: [201], invalidStatus: [400], answer: this.#response, slowMs: null, isDownstream: true },
        baseline: { success: [201], invalidStatus: [400], answer: this.#response, slowMs: null, isBaseline: true },
      },
      contract: this.#contract,
      books: this.#groundTruth,
      ...(this.#isReceiver && { isReceiver: true as const }),
      ...(this.#lacksContract && { lacksContract: true as const }),
      completedStates: ["completed"],
    };
    const exercises = this.#exercises;
    return [
      { type: "run", format: HISTORY_FORMAT, at: 0, run },
      { type: "scenario", at: 0, id: SCENARIO, state: "started", title: "Tested", requirement: "It works", exercises },
      ...this.#events,
      ...last,
      { type: "scenario", at: LAST_MS * 1000, id: SCENARIO, state: "finished" },
      { type: "ended", at: LAST_MS * 1000, ending: "done", message: null },
    ];
  }

  build(): History {
    const [history] = historyOf(this.events()).scenarios;
    if (history === undefined) throw new Error("a sketch has exactly one scenario");
    return history;
  }
}

/** `operation` is the marker that the database row contains. */
export function effect(operation: string, columns: Readonly<Record<string, string>> = {}): Effect {
  return { operation, columns };
}
