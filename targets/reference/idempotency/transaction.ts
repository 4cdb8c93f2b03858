/** A transaction on a connection of its own. At its end, exactly once, the connection goes back to the pool. */
import type { PoolClient } from "pg";

/**
 * Codes of PostgreSQL for a transaction that was idle (`idle_in_transaction_session_timeout`) or open (one-transaction/find-or-lock.ts) for as long
 * as a lease.
 */
const TOO_SLOW: readonly unknown[] = ["25P03", "25P04"];

export class OpenTransaction {
  readonly client: PoolClient;
  #lost: Error | undefined;
  #isGivenBack = false;
  readonly #onError = (error: Error): void => {
    this.#lost ??= error;
    // The code that uses the transaction may hang, and must not keep a connection of the pool.
    this.giveBack();
  };

  constructor(client: PoolClient) {
    this.client = client;
    // A connection can be lost between two statements. Without a listener, that would end the process.
    client.on("error", this.#onError);
  }

  async commit(): Promise<void> {
    await this.client.query("commit");
    this.giveBack();
  }

  /** Does nothing if the transaction is over. */
  async rollBack(): Promise<void> {
    // If the rollback fails, the pool closes the connection.
    if (!this.#isGivenBack) await this.client.query("rollback").catch(this.#onError);
    this.giveBack();
  }

  /** True if this error means that the database ended the transaction. */
  wasTooSlow(error: unknown): boolean {
    return [error, this.#lost].some((one) => TOO_SLOW.includes(codeOf(one)));
  }

  /** Call it when the transaction is over, or if none has begun. */
  giveBack(): void {
    if (this.#isGivenBack) return;
    this.#isGivenBack = true;
    // A lost connection may report more than one error.
    if (this.#lost === undefined) this.client.off("error", this.#onError);
    this.client.release(this.#lost);
  }
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}
