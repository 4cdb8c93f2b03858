/**
 * Reads the operations of a load from the history files of its windows while they grow. The generator therefore does no
 * work for the watcher, and all recorded traffic is watched.
 */
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import type { Event, SentFollowUp } from "../../model/run/event.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import { windowOf } from "../traffic/markers.ts";
import { historyOfWindow } from "../traffic/windows.ts";

const CHUNK_BYTES = 256 * 1024;
const NEWLINE = 0x0a;
/** Matches values that differ for each operation, such as markers, keys, and the ids from a setup. */
const LONG_WORD = /[\w-]{12,}/g;
/** More fault events than can occur while a window waits for its late calls. */
const FAULT_EVENTS_MAX = 256;

export interface SentOperation {
  readonly endpoint: string;
  /** When the first request was sent. Earlier changes that name the operation belong to its setup. */
  readonly from: Micros;
  /** When the last request ended. Infinity if the service may still be processing a request. */
  until: Micros;
  attempts: number;
  open: number;
  /** True if any request of the operation got a server error or no response. */
  isInterrupted: boolean;
}

export interface AttemptListener {
  /** Called for the first attempt of an operation, and for each outcome. */
  note(attempt: Attempt, outcome: Outcome | null): void;
  noteSetup(reference: string, values: Readonly<Record<string, string>>): void;
  /** Called with the ids of an operation's follow-ups. */
  noteIds(reference: string, ids: string): void;
}

interface Tail {
  /** The window's operations, keyed by marker. */
  readonly operations: Map<string, SentOperation>;
  readonly open: Map<string, Attempt>;
  offset: number;
  /** The time of the window's first event. Undefined while its file is empty. */
  openedAt?: Micros;
  /** The time of the window's last fault event, or -1 if it has none. */
  faultAt: Micros;
  isComplete: boolean;
}

export class SentOperations {
  /** The time of the latest event that was read. */
  latestAt: Micros = 0;
  /** The operations of the target file whose requests have varying values. */
  readonly varied = new Set<string>();
  /** True if the requests have both positive and negative amounts. A falling sum may then also be an execution. */
  hasBothSigns = false;
  /** The latest fault events, in order. */
  #faults: readonly Event[] = [];
  readonly #directory: string;
  readonly #runId: string;
  readonly #listeners: readonly AttemptListener[];
  readonly #tails = new Map<number, Tail>();
  readonly #bodies = new Map<string, string>();
  #count = 0;

  constructor(directory: string, runId: string, listeners: readonly AttemptListener[]) {
    this.#directory = directory;
    this.#runId = runId;
    this.#listeners = listeners;
  }

  /** The window of this marker. Returns null if the marker is not from this load. */
  windowOf(marker: string): number | null {
    const window = marker.startsWith(this.#runId) ? windowOf(this.#runId, marker) : Number.NaN;
    return marker[this.#runId.length + 1] === "w" && window > 0 ? window : null;
  }

  isForgotten(window: number): boolean {
    return window <= this.#count && !this.#tails.has(window);
  }

  operationsOf(window: number): ReadonlyMap<string, SentOperation> {
    return this.#tails.get(window)?.operations ?? new Map();
  }

  openedAtOf(window: number): Micros {
    return this.#tails.get(window)?.openedAt ?? 0;
  }

  hasFault(window: number): boolean {
    return (this.#tails.get(window)?.faultAt ?? -1) >= 0;
  }

  /** The fault events that came after a window was closed. */
  faultsAfter(window: number): readonly Event[] {
    return this.#faults.filter(({ at }) => at > (this.#tails.get(window)?.faultAt ?? -1));
  }

  operationOf(marker: string): SentOperation | undefined {
    return this.#tails.get(this.windowOf(marker) ?? 0)?.operations.get(marker);
  }

  /** Reads the new lines in the files of all windows that began before `time`. */
  readUntil(time: Micros): void {
    for (const [window, tail] of this.#tails) if (!tail.isComplete) this.#read(window, tail);
    while ((this.#tails.get(this.#count)?.openedAt ?? 0) < time && existsSync(this.#pathOf(this.#count + 1))) {
      this.#count += 1;
      const tail = { operations: new Map(), open: new Map(), offset: 0, faultAt: -1, isComplete: false };
      this.#tails.set(this.#count, tail);
      this.#read(this.#count, tail);
    }
  }

  /** Reads a closed window's file to its end. Call this before the judge appends to that file. */
  complete(window: number): void {
    while (this.#count < window) this.readUntil((this.#tails.get(this.#count)?.openedAt ?? 0) + 1);
    const tail = this.#tails.get(window);
    if (tail === undefined || tail.isComplete) return;
    this.#read(window, tail);
    tail.isComplete = true;
  }

  forget(window: number): void {
    this.#tails.delete(window);
  }

  #read(window: number, tail: Tail): void {
    const file = openSync(this.#pathOf(window), "r");
    try {
      for (let size = CHUNK_BYTES; ; ) {
        const chunk = Buffer.allocUnsafe(size);
        const length = readSync(file, chunk, 0, size, tail.offset);
        const end = chunk.subarray(0, length).lastIndexOf(NEWLINE) + 1;
        for (const line of chunk.toString("utf8", 0, end).split("\n"))
          if (line !== "") this.#add(JSON.parse(line), tail);
        tail.offset += end;
        if (length < size) return;
        if (end === 0) size *= 2;
      }
    } finally {
      closeSync(file);
    }
  }

  #add(event: Event, tail: Tail): void {
    tail.openedAt ??= event.at;
    this.latestAt = Math.max(this.latestAt, event.at);
    if (event.type === "invoked") this.#begin(event.attempt, event.at, tail);
    else if (event.type === "completed") this.#end(event, tail);
    else if (event.type === "follow-up") this.#follow(event.sent, event.at, tail);
    else if (event.type === "setup")
      for (const listener of this.#listeners) listener.noteSetup(event.setup.reference, event.setup.values ?? {});
    else if (event.type === "fault") {
      tail.faultAt = event.at;
      if (event.at > (this.#faults.at(-1)?.at ?? -1)) this.#faults = [...this.#faults, event].slice(-FAULT_EVENTS_MAX);
    }
  }

  #begin(attempt: Attempt, at: Micros, { operations, open }: Tail): void {
    const { id, reference, endpoint, payload, request } = attempt;
    open.set(id, attempt);
    const known = operations.get(reference);
    if (known !== undefined) {
      known.attempts += 1;
      known.open += 1;
      known.until = Infinity;
      return;
    }
    operations.set(reference, { endpoint, from: at, until: Infinity, attempts: 1, open: 1, isInterrupted: false });
    for (const listener of this.#listeners) listener.note(attempt, null);
    if (payload.kind === "original" && payload.row !== undefined) {
      const { amounts, first } = payload.row;
      if (amounts.some((one, index) => one !== first[index])) this.varied.add(endpoint);
      this.hasBothSigns ||= amounts.some((one, index) => one * (first[index] ?? 0) < 0);
    }
    if (payload.kind !== "original" || this.varied.has(endpoint)) return;
    const body = request.body.replaceAll(LONG_WORD, "");
    if ((this.#bodies.get(endpoint) ?? body) !== body) this.varied.add(endpoint);
    this.#bodies.set(endpoint, body);
  }

  #end({ attemptId, outcome, at }: Extract<Event, { type: "completed" }>, { operations, open }: Tail): void {
    const attempt = open.get(attemptId);
    const operation = attempt && operations.get(attempt.reference);
    if (attempt === undefined || operation === undefined) return;
    open.delete(attemptId);
    operation.open -= 1;
    operation.isInterrupted ||= outcome.kind === "responded" ? meantStatus(outcome) >= 500 : outcome.kind !== "refused";
    if (operation.open === 0 && !operation.isInterrupted) operation.until = at;
    for (const listener of this.#listeners) listener.note(attempt, outcome);
  }

  #follow({ reference, ids, status, isResent }: SentFollowUp, at: Micros, { operations }: Tail): void {
    for (const listener of this.#listeners) listener.noteIds(reference, ids.join(" "));
    // The operation may be unknown so far, because the follow-up can belong to its setup.
    const operation = operations.get(reference);
    if (operation === undefined) return;
    if (isResent) operation.attempts += 1;
    operation.isInterrupted ||= status === null || status >= 500;
    operation.until = operation.isInterrupted ? Infinity : Math.max(operation.until, at);
  }

  #pathOf(window: number): string {
    return join(this.#directory, historyOfWindow(window));
  }
}
