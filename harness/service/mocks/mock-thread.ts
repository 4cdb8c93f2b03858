/**
 * Runs the mocks of a load test in a worker thread, so that they do not slow the load generator. During calibration,
 * each call is also logged in the main thread. Afterwards, calls are sent directly to the judge.
 */
import { type MessagePort, Worker } from "node:worker_threads";
import { messageOf } from "../../core/fail.ts";
import type { CallPosition } from "../../model/run/outbound.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { ServerOptions } from "../server-options.ts";
import type { Names } from "../start/target-command.ts";
import type { CallCut, CutCaller } from "./call-cuts.ts";
import type { CallFaults } from "./call-faults.ts";
import type { CallLog } from "./call-log.ts";
import type { Claim, PlainNews, PlainPaid, Unclaimed } from "./held-news.ts";
import type { Arrival, SeenCall } from "./seen-call.ts";

export interface MockSettings {
  readonly file: TargetFile;
  readonly options: Pick<ServerOptions, "secrets">;
  /** The folder for the proxy's files. */
  readonly directory: string;
}

type CallEnd = Pick<SeenCall, "result" | "made" | "isGuarded" | "cut">;
type AllNames = readonly (readonly [caller: number | string | null, names: Names])[];

/** The functions that the main thread can call in the mock thread. */
export interface MockControls {
  take(claim: Claim): PlainNews;
  pay(number: number): PlainPaid | null;
  unclaimed(_: null): Unclaimed;
  /** Tells the mocks about a webhook event that the service is about to get. See `Dependencies.announce`. */
  announce(body: string): void;
  /** `cut` makes the next matching call fail, and `release` ends a held call. See `CallCuts`. */
  cut(cut: CallCut): Promise<CutCaller | null>;
  release(_: null): void;
}

type Control = keyof MockControls;

export type ToMocks =
  | { readonly type: "ask"; readonly id: number; readonly control: Control; readonly value: unknown }
  | { readonly type: "go"; readonly id: number }
  | { readonly type: "hand-over"; readonly port: MessagePort | null };

export type FromMocks =
  | { readonly type: "answer"; readonly id: number; readonly value: unknown }
  | { readonly type: "listening"; readonly names: AllNames }
  | { readonly type: "added"; readonly id: number; readonly arrival: Arrival }
  | { readonly type: "pass"; readonly id: number; readonly position: CallPosition }
  | { readonly type: "ended"; readonly id: number; readonly end: CallEnd }
  | { readonly type: "refused"; readonly host: string };

/** A finished call to a mock. `atMs` is its arrival time, from `Date.now()`. */
export type EndedCall = Arrival & CallEnd & Pick<SeenCall, "isDroppedOnGuess"> & { readonly atMs: number };

/** A batch of finished calls. The mock thread sends it to the port that was passed to `handOver`. */
export interface CallBatch {
  readonly calls: readonly EndedCall[];
  readonly refusedHosts: readonly string[];
}

/** Limits V8's young generation, so that short and long load tests use a similar amount of memory. */
const YOUNG_GENERATION_MIB = 8;

export class MockThread implements Disposable {
  /** The mock addresses for each calling process. Resolves once the mocks are listening. */
  readonly names: Promise<AllNames>;
  readonly #worker: Worker;
  readonly #log: CallLog;
  readonly #faults: CallFaults;
  readonly #open = new Map<number, SeenCall>();
  readonly #asked = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  #questions = 0;
  #failure: string | null = null;

  constructor(settings: MockSettings, { log, faults }: { readonly log: CallLog; readonly faults: CallFaults }) {
    this.#log = log;
    this.#faults = faults;
    this.#worker = new Worker(new URL("./mock-worker.js", import.meta.url), {
      workerData: settings,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    this.names = new Promise((resolve, reject) => {
      this.#worker.on("message", (message: FromMocks) => {
        if (message.type !== "listening") return void this.#mirror(message);
        // Unref the thread, so that it cannot keep the process alive if the start fails later.
        this.#worker.unref();
        resolve(message.names);
      });
      this.#worker.on("error", (error) => {
        this.#failure = `the mocks of the dependencies failed: ${messageOf(error)}`;
        reject(error);
        for (const one of this.#asked.values()) one.reject(new Error(this.#failure));
      });
    });
  }

  /** Says why the thread has ended, or null while it runs. */
  readonly ended = (): string | null => this.#failure;

  /** Ends the calibration. Further calls are sent to `port`, or are not recorded if it is null. */
  handOver(port: MessagePort | null): void {
    this.#log.owners.isClosed = true;
    this.#worker.postMessage({ type: "hand-over", port } satisfies ToMocks, port === null ? [] : [port]);
  }

  /** Calls a function in the mock thread. Rejects if the thread has failed. */
  ask<Name extends Control>(
    control: Name,
    value: Parameters<MockControls[Name]>[0],
  ): Promise<Awaited<ReturnType<MockControls[Name]>>> {
    if (this.#failure !== null) return Promise.reject(new Error(this.#failure));
    const id = ++this.#questions;
    this.#worker.postMessage({ type: "ask", id, control, value } satisfies ToMocks);
    return new Promise((resolve, reject) => this.#asked.set(id, { resolve, reject }));
  }

  async #mirror(message: Exclude<FromMocks, { type: "listening" }>): Promise<void> {
    if (message.type === "answer") {
      this.#asked.get(message.id)?.resolve(message.value as never);
      return void this.#asked.delete(message.id);
    }
    if (message.type === "refused") return this.#log.refuse(message.host);
    if (message.type === "added") return void this.#open.set(message.id, this.#log.add(message.arrival));
    const { id } = message;
    const call = this.#open.get(id);
    if (call === undefined) return;
    if (message.type === "pass") {
      await this.#faults.pass(call, message.position);
      call.isAwaited = call.flights.some(({ isOver }) => !isOver);
      return this.#worker.postMessage({ type: "go", id } satisfies ToMocks);
    }
    // Keep the earlier value of `isAwaited`, because the request's response may have overtaken this message.
    const { isAwaited } = call;
    this.#open.delete(id);
    this.#log.end(Object.assign(call, message.end));
    call.isAwaited ||= isAwaited;
  }

  [Symbol.dispose](): void {
    void this.#worker.terminate();
  }
}
