/**
 * A view of one table row as an attempt with its outcome, for invariants. It shares most values with other attempts and
 * reads its times from the table's columns, so it needs a fifth of the memory of plain objects.
 */
import type { History, Recorded } from "../../model/run/history.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import type { AttemptKind } from "./attempt-kind.ts";

/** The time columns, indexed by row. */
export interface Times {
  invokedAt: Float64Array;
  /** `Infinity` if the attempt never completed. */
  completedAt: Float64Array;
}

export class AttemptRow implements Attempt, Recorded {
  readonly #kind: AttemptKind;
  /** The numeric part of an id such as `client-network#12`, or the whole id if it has another format. */
  readonly #id: number | string;
  readonly #times: Times;
  readonly #row: number;
  #askedBy: History | null = null;
  #hasSucceeded = false;
  readonly replica: number;
  readonly outcome: Outcome;

  constructor(kind: AttemptKind, id: number | string, replica: number, outcome: Outcome, times: Times, row: number) {
    this.#kind = kind;
    this.#id = id;
    this.#times = times;
    this.#row = row;
    this.replica = replica;
    this.outcome = outcome;
  }

  succeededIn(history: History, work: (history: History, recorded: Recorded) => boolean): boolean {
    if (this.#askedBy !== history) {
      this.#hasSucceeded = work(history, this);
      this.#askedBy = history;
    }
    return this.#hasSucceeded;
  }

  get attempt(): Attempt {
    return this;
  }

  get invokedAt(): Micros {
    return this.#times.invokedAt[this.#row] ?? 0;
  }

  get completedAt(): Micros {
    return this.#times.completedAt[this.#row] ?? 0;
  }

  get id(): string {
    return typeof this.#id === "string" ? this.#id : `${this.scenario}#${this.#id}`;
  }

  get scenario(): Attempt["scenario"] {
    return this.#kind.scenario;
  }

  get operation(): Attempt["operation"] {
    return this.#kind.operation;
  }

  get reference(): Attempt["reference"] {
    return this.#kind.reference;
  }

  get endpoint(): Attempt["endpoint"] {
    return this.#kind.endpoint;
  }

  get key(): Attempt["key"] {
    return this.#kind.key;
  }

  get caller(): Attempt["caller"] {
    return this.#kind.caller;
  }

  get query(): Attempt["query"] {
    return this.#kind.query;
  }

  get payload(): Attempt["payload"] {
    return this.#kind.payload;
  }

  get fingerprint(): Attempt["fingerprint"] {
    return this.#kind.fingerprint;
  }

  get condition(): Attempt["condition"] {
    return this.#kind.condition;
  }

  get malformed(): Attempt["malformed"] {
    return this.#kind.malformed;
  }

  get forged(): Attempt["forged"] {
    return this.#kind.forged;
  }

  get persistent(): Attempt["persistent"] {
    return this.#kind.persistent;
  }

  get credential(): Attempt["credential"] {
    return this.#kind.credential;
  }

  get signedMsAgo(): Attempt["signedMsAgo"] {
    return this.#kind.signedMsAgo;
  }

  get request(): Attempt["request"] {
    return this.#kind.request;
  }
}
