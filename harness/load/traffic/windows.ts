/**
 * Records a load as a series of short histories. Each operation belongs to the window in which it began, with all its
 * retries. So a window is a whole history that `idemproof check` can judge alone.
 */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { Journal } from "../../history/journal.ts";
import { type Event, HISTORY_FORMAT, type RunFacts } from "../../model/run/event.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { joinedSpan, NO_OPERATIONS, type OperationSpan } from "../operation-span.ts";
import { windowPrefix } from "./markers.ts";
import { PlainLines } from "./plain-lines.ts";

/** Limits the size of a window, because the judge holds a whole window in memory. */
const OPERATIONS_MAX = 2_000;
/** Limits the duration of a window, so that violations are reported during the load even at a low rate. */
const OPEN_MICROS_MAX = 5_000_000;
/** This many recent fault events are copied into a new window, because their consequences can last. */
const FAULT_EVENTS_MAX = 16;

export const WINDOWS_FOLDER = "windows";

export interface Window {
  readonly number: number;
  readonly prefix: string;
  readonly journal: Journal;
  /** Writes the short history lines. Null if every attempt is recorded in full. */
  readonly plain: PlainLines | null;
  readonly openedAt: Micros;
  /** When the latest operation in this window began. */
  enteredAt: Micros;
  operations: number;
  /** A reference count of the clients that may still write to this window. The window closes at 0. */
  holders: number;
}

/** The path of a window's history, relative to the report folder. */
export function historyOfWindow(number: number): string {
  return join(WINDOWS_FOLDER, String(number).padStart(6, "0"), "history.ndjson");
}

type OnClosed = (number: number, span: OperationSpan) => void;

export class Windows {
  readonly #stage: Stage;
  readonly #facts: RunFacts;
  readonly #directory: string;
  readonly #onClosed: OnClosed;
  readonly #isShort: boolean;
  readonly #open = new Set<Window>();
  readonly #closing = new Set<Promise<void>>();
  #faults: readonly Event[] = [];
  #current: Window | null = null;
  #count = 0;
  #closed = NO_OPERATIONS;

  /**
   * With `isShort`, an operation that succeeds at its first attempt gets one compact history line. `onClosed` is called
   * when a window's file is complete.
   */
  constructor(stage: Stage, facts: RunFacts, directory: string, isShort: boolean, onClosed: OnClosed) {
    this.#isShort = isShort;
    this.#stage = stage;
    this.#facts = facts;
    this.#directory = directory;
    this.#onClosed = onClosed;
  }

  /** Returns the window in which a new operation is recorded. Call `release` when the operation has ended. */
  enter(now: Micros): Window {
    let window = this.#current;
    if (window === null || window.operations >= OPERATIONS_MAX || now - window.openedAt > OPEN_MICROS_MAX) {
      if (window !== null) this.release(window);
      window = this.#begin(now);
      this.#current = window;
    }
    window.enteredAt = now;
    window.operations += 1;
    window.holders += 1;
    return window;
  }

  release(window: Window): void {
    window.holders -= 1;
    if (window.holders === 0) this.#close(window);
  }

  /** The operations of all windows. */
  get all(): OperationSpan {
    return [...this.#open].map(spanOf).reduce(joinedSpan, this.#closed);
  }

  recordFault(event: Event): void {
    this.#faults = [...this.#faults, event].slice(-FAULT_EVENTS_MAX);
    for (const { journal } of this.#open) journal.record(event);
  }

  async closeAll(): Promise<void> {
    this.#current = null;
    for (const window of this.#open) this.#close(window);
    await Promise.all(this.#closing);
  }

  #begin(now: Micros): Window {
    this.#count += 1;
    const number = this.#count;
    const path = join(this.#directory, historyOfWindow(number));
    mkdirSync(dirname(path), { recursive: true });
    const journal = new Journal(path);
    journal.record({ type: "run", format: HISTORY_FORMAT, at: now, run: this.#facts });
    journal.record({
      type: "scenario",
      at: now,
      id: LOAD_SCENARIO,
      state: "started",
      title: "Load",
      requirement: "At any rate, an operation takes effect at most once, and a success is true",
      exercises: [],
      stage: this.#stage.name,
    });
    for (const event of this.#faults) journal.record(event);
    const prefix = windowPrefix(this.#stage.runId, number);
    const plain = this.#isShort ? new PlainLines(journal) : null;
    const window = { number, prefix, journal, plain, openedAt: now, enteredAt: now, operations: 0, holders: 1 };
    this.#open.add(window);
    return window;
  }

  #close(window: Window): void {
    if (!this.#open.delete(window)) return;
    this.#closed = joinedSpan(this.#closed, spanOf(window));
    window.plain?.writeOpen();
    const closing = window.journal[Symbol.asyncDispose]().then(() => {
      this.#closing.delete(closing);
      this.#onClosed(window.number, spanOf(window));
    });
    this.#closing.add(closing);
  }
}

function spanOf({ operations, openedAt, enteredAt }: Window): OperationSpan {
  return { operations, from: openedAt, until: enteredAt };
}
