/**
 * The HTTP client for benches and loads. Like a production client, it keeps connections open and sends one request at a
 * time on each. Other modules import only this file. harness/DESIGN.md explains why no library is used.
 */
import type { Outcome } from "../../model/target/operation.ts";
import { ConnectionPool } from "./connection-pool.ts";
import type { LoadRequest } from "./load-request.ts";
import { OWN_SOCKETS, type Sockets } from "./sockets.ts";

export { OWN_SOCKETS, type Sockets };

export class Sender implements Disposable {
  readonly #pools = new Map<string, ConnectionPool>();
  readonly #timeoutMs: number;
  readonly #sockets: Sockets;

  /** `timeoutMs`: from the call of `send` to the end of the response. */
  constructor(timeoutMs: number, sockets = OWN_SOCKETS) {
    this.#sockets = sockets;
    this.#timeoutMs = timeoutMs;
  }

  /** Writes the request once or not at all. Never rejects: every failure is an outcome. */
  send(base: URL, request: LoadRequest): Promise<Outcome> {
    let pool = this.#pools.get(base.href);
    if (pool === undefined) {
      pool = new ConnectionPool(base, this.#sockets);
      this.#pools.set(base.href, pool);
    }
    return pool.send(request, this.#timeoutMs);
  }

  [Symbol.dispose](): void {
    for (const pool of this.#pools.values()) pool[Symbol.dispose]();
  }
}
