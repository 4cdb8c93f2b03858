/**
 * Lets some clients retry a success across an instant fault, such as the loss of the key store. By chance, hardly any
 * retry would come after such a fault while its first request came before it.
 */
import { setTimeout as sleep } from "node:timers/promises";

const CLIENTS_MAX = 8;
/** How long the fault waits for its clients, and how long they wait for the service to connect again. */
const WAIT_MS = { clients: 1_500, look: 50, reconnect: 1_000 };

export class HeldRetries {
  #over: Promise<unknown> | undefined;
  #clients = 0;

  async across<Result>(fault: () => Promise<Result>): Promise<Result> {
    this.#clients = 0;
    const done = this.#gathered().then(fault);
    // The caller gets the error.
    this.#over = done.then(() => sleep(WAIT_MS.reconnect)).catch(() => undefined);
    return done;
  }

  /** Call this after a success. If a fault wants this client, the result resolves when it is time to retry. */
  join(): Promise<unknown> | undefined {
    return this.#over !== undefined && this.#clients++ < CLIENTS_MAX ? this.#over : undefined;
  }

  async #gathered(): Promise<void> {
    for (let ms = 0; ms < WAIT_MS.clients && this.#clients < CLIENTS_MAX; ms += WAIT_MS.look) await sleep(WAIT_MS.look);
    this.#over = undefined;
  }
}
