/** All connections to one target URL. Opens another one whenever a request finds none free. */
import { additionsFor } from "../../http/burst/access.ts";
import { joinPath } from "../../http/burst/connection.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { Connection, type ConnectionOwner } from "./connection.ts";
import { type LoadRequest, requestText } from "./load-request.ts";
import { PendingRequest } from "./pending-request.ts";
import type { Sockets } from "./sockets.ts";

export class ConnectionPool implements ConnectionOwner, Disposable {
  readonly #base: URL;
  readonly #path: string;
  readonly #defaults: readonly (readonly [string, string])[];
  readonly #sockets: Sockets;
  readonly #open = new Set<Connection>();
  /** Used as a stack, so that a few connections stay busy and the others may expire. */
  readonly #free: Connection[] = [];
  /** True once the target has answered a second request on one connection, which proves that keep-alive works. */
  #hasReusedConnection = false;
  /** True if the target closes every connection after its first response. */
  #closesAfterResponse = false;

  constructor(base: URL, sockets: Sockets) {
    this.#sockets = sockets;
    this.#base = base;
    const { prefix, headers } = additionsFor(base);
    this.#path = prefix + joinPath(base, "");
    this.#defaults = Object.entries({ host: base.host, ...headers });
  }

  send(request: LoadRequest, timeoutMs: number): Promise<Outcome> {
    let text: string | Buffer;
    try {
      text = requestText(request, this.#path + request.path, this.#defaults);
    } catch (error) {
      return Promise.resolve({ kind: "refused", reason: error instanceof Error ? error.message : String(error) });
    }
    const pending = new PendingRequest(request.method, text, timeoutMs);
    this.#connection().send(pending);
    return pending.outcome;
  }

  #connection(): Connection {
    for (let free = this.#free.pop(); free !== undefined; free = this.#free.pop()) {
      if (free.isWithinIdleLimit) return free;
      free.close();
    }
    const opened = new Connection(this.#base, this, this.#sockets);
    this.#open.add(opened);
    return opened;
  }

  onFree(connection: Connection, answers: number): void {
    this.#hasReusedConnection ||= answers > 1;
    if (this.#closesAfterResponse) connection.close();
    else this.#free.push(connection);
  }

  /**
   * Some servers close after every response without announcing it. Reusing their connections would lose requests, so
   * after the first such close each request gets a new connection.
   */
  onClosedByTarget(answers: number): void {
    this.#closesAfterResponse ||= answers === 1 && !this.#hasReusedConnection;
  }

  onClosed(connection: Connection): void {
    this.#open.delete(connection);
    const index = this.#free.indexOf(connection);
    if (index >= 0) this.#free.splice(index, 1);
  }

  onUnsent(pending: PendingRequest): void {
    this.#connection().send(pending);
  }

  [Symbol.dispose](): void {
    for (const connection of this.#open) connection.closeWith({ kind: "indeterminate", reason: "closed" });
  }
}
