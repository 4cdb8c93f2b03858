/** A request that waits for its outcome, with its serialised text and its timeout. */
import { connectTimeoutOf } from "../../model/run/shed-load.ts";
import type { Outcome } from "../../model/target/operation.ts";

/** The part of a connection that a request needs when it times out. */
interface Closable {
  /** Closes the connection, and gives its request this outcome. */
  closeWith(outcome: Outcome): void;
}

export class PendingRequest {
  readonly method: string;
  readonly text: string | Buffer;
  readonly outcome: Promise<Outcome>;
  readonly #timer: NodeJS.Timeout;
  #resolve: (outcome: Outcome) => void = () => undefined;
  /** The connection that sends this request. */
  connection: Closable | null = null;
  isWritten = false;
  #isSettled = false;

  constructor(method: string, text: string | Buffer, timeoutMs: number) {
    this.method = method;
    this.text = text;
    this.#timer = setTimeout(PendingRequest.#onTimeout, timeoutMs, this, timeoutMs);
    this.outcome = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  settle(outcome: Outcome): void {
    this.#isSettled = true;
    clearTimeout(this.#timer);
    this.#resolve(outcome);
  }

  /** Gives up only after pending I/O is read. If this process was busy, the response may have arrived in time. */
  static #onTimeout(pending: PendingRequest, timeoutMs: number): void {
    setImmediate(PendingRequest.#giveUp, pending, timeoutMs);
  }

  /**
   * A request that was not written yet certainly did not execute, because closing its connection prevents the write.
   */
  static #giveUp(pending: PendingRequest, timeoutMs: number): void {
    const { isWritten, connection } = pending;
    if (pending.#isSettled) return;
    connection?.closeWith(
      isWritten
        ? { kind: "indeterminate", reason: "timeout" }
        : { kind: "refused", reason: connectTimeoutOf(timeoutMs) },
    );
  }
}
