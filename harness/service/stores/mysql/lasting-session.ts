/** A session that lasts for a whole run. It runs one task at a time, and reconnects after a server restart. */
import { SerialQueue } from "../../../core/serial-queue.ts";
import { MysqlSession } from "./session.ts";

const STATEMENT_MS = 60_000;

export class LastingSession implements AsyncDisposable {
  readonly #url: string;
  readonly #signal: AbortSignal;
  #session: MysqlSession | null = null;
  readonly #queue = new SerialQueue();

  constructor(url: string, signal: AbortSignal) {
    this.#url = url;
    this.#signal = signal;
  }

  /** Runs `work` on the session, and retries after a failure. `work` must only read, because it may run twice. */
  use<Value>(work: (session: MysqlSession) => Promise<Value>): Promise<Value> {
    return this.#queue.run(() =>
      this.#session === null ? this.#try(work) : this.#try(work).catch(() => this.#try(work)),
    );
  }

  async #try<Value>(work: (session: MysqlSession) => Promise<Value>): Promise<Value> {
    const options = { signal: this.#signal, statementMs: STATEMENT_MS, isExact: true };
    this.#session ??= await MysqlSession.open(this.#url, options);
    try {
      return await work(this.#session);
    } catch (error) {
      await this.#close();
      throw error;
    }
  }

  async #close(): Promise<void> {
    const session = this.#session;
    this.#session = null;
    await session?.[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#queue.settled();
    await this.#close();
  }
}
