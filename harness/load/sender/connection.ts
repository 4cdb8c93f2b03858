/**
 * A connection that stays open between requests. It sends one request at a time, writes it once, and reads its response
 * to the end. Any failure before that closes the connection, because late bytes could be taken for the next response.
 */

import type { Socket } from "node:net";
import { CONNECT_MS } from "../../http/burst/connection.ts";
import { lossOf } from "../../http/burst/lost-response.ts";
import { connectTimeoutOf } from "../../model/run/shed-load.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { PendingRequest } from "./pending-request.ts";
import { ResponseParser } from "./response-parser.ts";
import type { Sockets } from "./sockets.ts";

/** How long a connection may be idle if the target names no limit: half of the shortest limit of common servers. */
const IDLE_MS = 1_000;
/**
 * The share of the target's Keep-Alive timeout for which a connection is reused. After that, the target may close it
 * while a request is on its way.
 */
const IDLE_SHARE = 0.5;

export interface ConnectionOwner {
  /** The connection can send another request. `answers` is the number of responses that it has read. */
  onFree(connection: Connection, answers: number): void;
  onClosed(connection: Connection): void;
  /**
   * The target closed a connection that had not been idle for long. `answers` is the number of responses that it has
   * read.
   */
  onClosedByTarget(answers: number): void;
  /** The connection closed before this request was written: another connection may send it. */
  onUnsent(pending: PendingRequest): void;
}

export class Connection {
  readonly #owner: ConnectionOwner;
  readonly #sockets: Sockets;
  readonly #socket: Socket;
  readonly #parser = new ResponseParser();
  #pending: PendingRequest | null = null;
  #isOpen = false;
  #isClosed = false;
  #responses = 0;
  /** True after the first response, until it is known whether the target closes the connection. */
  #awaitsClose = false;
  #idleSince = 0;
  /** The target's last Keep-Alive header, and the limit that follows from it. */
  #keepAlive: string | undefined;
  #idleMs = IDLE_MS;

  constructor(base: URL, owner: ConnectionOwner, sockets: Sockets) {
    this.#owner = owner;
    this.#sockets = sockets;
    this.#socket = sockets.open(base, (bytes, buffer) => this.#read(bytes, buffer));
    const limit = setTimeout(
      () => this.closeWith({ kind: "refused", reason: connectTimeoutOf(CONNECT_MS) }),
      CONNECT_MS,
    );
    this.#socket
      .once(base.protocol === "https:" ? "secureConnect" : "connect", () => {
        clearTimeout(limit);
        this.#isOpen = true;
        this.#write();
      })
      .on("end", () => this.#end())
      .on("error", (error) => this.#fail(error))
      .on("close", () => {
        clearTimeout(limit);
        this.#fail(new Error("closed"));
      });
  }

  get isWithinIdleLimit(): boolean {
    return performance.now() - this.#idleSince < this.#idleMs;
  }

  send(pending: PendingRequest): void {
    pending.connection = this;
    this.#pending = pending;
    if (this.#isOpen && !this.#awaitsClose) this.#write();
  }

  /** Closes the connection, and gives its request this outcome. */
  closeWith(outcome: Outcome): void {
    const pending = this.#pending;
    this.close();
    pending?.settle(outcome);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#pending = null;
    this.#socket.destroy();
    this.#parser[Symbol.dispose]();
    this.#owner.onClosed(this);
  }

  #write(): void {
    const pending = this.#pending;
    if (pending === null) return;
    pending.isWritten = true;
    this.#parser.start(pending.method);
    this.#sockets.write(this.#socket, pending.text);
  }

  /** Returns true to continue reading. */
  #read(bytes: number, buffer: Buffer): boolean {
    // Closes the connection if bytes arrive while no request is waiting for a response.
    if (this.#pending?.isWritten !== true) this.#fail(new Error("closed"));
    if (this.#isClosed) return false;
    const progress = this.#parser.read(buffer, bytes);
    if (progress === "complete") this.#finish(this.#parser.keepsConnection);
    else if (progress === "switched") this.closeWith({ kind: "indeterminate", reason: "closed" });
    else if (progress === "oversized") this.closeWith({ kind: "indeterminate", reason: "oversized" });
    else if (progress === "malformed") {
      this.closeWith({ kind: "indeterminate", reason: "malformed", detail: this.#parser.problem });
    }
    return !this.#isClosed;
  }

  #finish(keepsConnection: boolean): void {
    const pending = this.#pending;
    const { answer } = this.#parser;
    this.#pending = null;
    this.#responses += 1;
    if (keepsConnection && answer.kind === "responded") this.#becomeFree(answer.headers["keep-alive"]);
    else this.close();
    pending?.settle(answer);
  }

  #becomeFree(keepAlive: string | undefined): void {
    this.#idleSince = performance.now();
    if (keepAlive !== this.#keepAlive) {
      this.#keepAlive = keepAlive;
      const seconds = /\btimeout=(\d+)/.exec(keepAlive ?? "")?.[1];
      this.#idleMs = seconds === undefined ? IDLE_MS : Number(seconds) * 1000 * IDLE_SHARE;
    }
    if (this.#responses === 1) {
      // Some servers close after a response without "Connection: close". That close arrives within one turn of the
      // event loop, so the second request waits for two turns.
      this.#awaitsClose = true;
      setImmediate(() => setImmediate(() => this.#endWaitForClose()));
    }
    this.#owner.onFree(this, this.#responses);
  }

  #endWaitForClose(): void {
    this.#awaitsClose = false;
    if (!this.#isClosed) this.#write();
  }

  #end(): void {
    if (!this.#isClosed && this.#pending?.isWritten && this.#parser.end()) this.#finish(false);
    else this.#fail(new Error("closed"));
  }

  #fail(error: NodeJS.ErrnoException): void {
    if (this.#isClosed) return;
    const pending = this.#pending;
    if (pending?.isWritten) {
      const reason = this.#parser.hasBegun ? "truncated" : lossOf(error);
      if (!this.#parser.hasBegun) this.#owner.onClosedByTarget(this.#responses);
      this.closeWith({ kind: "indeterminate", reason });
    } else if (this.#isOpen) {
      this.close();
      if (this.isWithinIdleLimit) this.#owner.onClosedByTarget(this.#responses);
      if (pending !== null) this.#owner.onUnsent(pending);
    } else {
      this.closeWith({ kind: "refused", reason: error.code || error.message });
    }
  }
}
