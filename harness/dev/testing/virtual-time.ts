/**
 * Virtual time: processes wait without a real clock, so an hour of races takes a second, and the same seed always gives
 * the same events. A process is a generator. It yields a duration or a condition to wait for. Nothing else happens
 * between two yields, so every step is atomic.
 */

import type { Random } from "../../core/random.ts";
import type { Micros } from "../../model/target/operation.ts";

export type Process<Result = void> = Generator<Micros | Condition, Result, void>;

/** A condition variable. Processes wait on it until the next `notifyAll`. */
export class Condition {
  #waiting: (() => void)[] = [];

  wait(wake: () => void): void {
    this.#waiting.push(wake);
  }

  notifyAll(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const wake of waiting) wake();
  }
}

/** A started process, and its result once it is done. */
export class Task<Result> {
  readonly #done = new Condition();
  #outcome: { readonly result: Result } | null = null;

  get isDone(): boolean {
    return this.#outcome !== null;
  }

  /** Sets the result. Later calls are ignored. */
  settle(result: Result): void {
    if (this.#outcome !== null) return;
    this.#outcome = { result };
    this.#done.notifyAll();
  }

  *join(): Process<Result> {
    while (this.#outcome === null) yield this.#done;
    return this.#outcome.result;
  }
}

interface Entry {
  readonly at: Micros;
  /** A random number that decides the order of simultaneous entries. */
  readonly tie: number;
  readonly run: () => void;
}

export class VirtualTime {
  readonly #agenda = new Agenda();
  readonly #random: Random;
  #now: Micros = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  get now(): Micros {
    return this.#now;
  }

  start<Result>(process: Process<Result>): Task<Result> {
    const task = new Task<Result>();
    const step = (): void => {
      const { done, value } = process.next();
      if (done) task.settle(value);
      else if (typeof value === "number") this.#schedule(value, step);
      else value.wait(() => this.#schedule(0, step));
    };
    this.#schedule(0, step);
    return task;
  }

  /** Advances the simulation until `process` is done. Other processes are left unfinished. */
  run(process: Process): void {
    const main = this.start(process);
    while (!main.isDone) {
      const next = this.#agenda.take();
      if (next === null) throw new Error("all processes wait for each other");
      this.#now = next.at;
      next.run();
    }
  }

  #schedule(after: Micros, run: () => void): void {
    if (Number.isNaN(after)) throw new Error("a process must wait for a number of microseconds, found NaN");
    this.#agenda.add({ at: this.#now + Math.max(0, Math.round(after)), tie: this.#random.next(), run });
  }
}

/** A binary heap: the earliest entry comes first. */
class Agenda {
  readonly #heap: Entry[] = [];

  add(entry: Entry): void {
    const heap = this.#heap;
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || isBefore(above, entry)) break;
      heap[index] = above;
      index = parent;
    }
    heap[index] = entry;
  }

  take(): Entry | null {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined) return null;
    if (heap.length > 0) this.#sink(last);
    return first;
  }

  #sink(entry: Entry): void {
    const heap = this.#heap;
    let index = 0;
    for (;;) {
      const left = heap[2 * index + 1];
      const right = heap[2 * index + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && isBefore(right, left);
      const child = isRight ? right : left;
      if (isBefore(entry, child)) break;
      heap[index] = child;
      index = 2 * index + (isRight ? 2 : 1);
    }
    heap[index] = entry;
  }
}

function isBefore(one: Entry, other: Entry): boolean {
  return one.at < other.at || (one.at === other.at && one.tie < other.tie);
}
