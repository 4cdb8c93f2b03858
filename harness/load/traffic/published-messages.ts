/**
 * Publishes the queue messages of one operation of a load. Each delivery to a replica is recorded as an attempt, as in
 * `run`.
 */
import type { Event } from "../../model/run/event.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import { MessageRecord } from "../../operations/run/sending/message-record.ts";
import { brokerOf } from "../../operations/run/sending/send-attempt.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { BuiltAttempt } from "../../service/sending/built-attempt.ts";
import type { Window } from "./windows.ts";

export class PublishedMessages {
  readonly #stage: Stage;
  readonly #nextId: () => string;
  readonly #published: HttpRequest[] = [];
  readonly #window: Window;
  /** While this is true, nothing is recorded, because the window may be closed. */
  #isOver = true;

  constructor(stage: Stage, window: Window, nextId: () => string) {
    this.#stage = stage;
    this.#window = window;
    this.#nextId = nextId;
  }

  /**
   * Resolves when a replica has acknowledged or rejected the message, or when none has finished any message for
   * `timeoutMs`. The broker chooses the replica.
   */
  async publish(built: BuiltAttempt, timeoutMs: number): Promise<Outcome> {
    const { running, target, secrets, now } = this.#stage;
    this.#isOver = false;
    const journal = { record: (event: Event) => void (this.#isOver || this.#window.journal.record(event)) };
    const record = new MessageRecord({ running, target, secrets, now, journal }, built, this.#nextId);
    const exchange = record.open({ barrier: "none", timeoutMs }, null);
    this.#published.push(built.request);
    const releasedAt = now();
    exchange.release();
    const outcome = await exchange.outcome;
    return record.settle({ outcome, releasedAt, completedAt: now() }).outcome;
  }

  end(): void {
    this.#isOver = true;
    for (const request of this.#published.splice(0)) brokerOf(this.#stage.running).forget(request);
  }
}
