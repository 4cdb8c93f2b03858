/** Pairs a replica's connection with its connection to the store, and buffers the responses that are held back. */
import { connect, type Socket } from "node:net";
import { type SecureContext, TLSSocket } from "node:tls";
import type { Address } from "../network/address.ts";

interface WireOptions {
  /** If omitted, the client cannot use TLS. */
  readonly tls?: (() => SecureContext) | undefined;
  /** Called with the database that the client names in its login. */
  readonly loggedIn?: (database: string) => void;
  readonly clientSent: (bytes: Buffer) => void;
  readonly storeSent: (bytes: Buffer) => void;
  /**
   * `byStore` is true if the store closed its connection first. A reset also counts, because it happens when a
   * statement is in transit while the store ends the session.
   */
  readonly ended: (byStore: boolean) => void;
}

export class Wire {
  #client: Socket;
  readonly #store: Socket;
  readonly #options: WireOptions;
  /** The responses that are held back, or null if responses are forwarded at once. */
  #kept: Buffer[] | null = null;
  /** Released responses that are buffered until all commands of their pipeline have a response. */
  #joined: Buffer[] | null = null;
  readonly #clientSent = (bytes: Buffer): void => this.#inOneWrite(() => this.#options.clientSent(bytes));

  constructor(client: Socket, upstream: Address, options: WireOptions) {
    const { storeSent, ended } = options;
    this.#options = options;
    const store = connect({ ...upstream, noDelay: true });
    this.#client = client.on("data", this.#clientSent);
    this.#store = store.on("data", (bytes) => this.#inOneWrite(() => storeSent(bytes)));
    let byStore = false;
    store.once("end", () => {
      byStore = true;
    });
    store.on("error", () => ended(true));
    client.on("error", () => ended(byStore));
    for (const socket of [client, store]) socket.once("close", () => ended(byStore));
  }

  get isKeeping(): boolean {
    return this.#kept !== null;
  }

  get canBeginTls(): boolean {
    return this.#options.tls !== undefined && !(this.#client instanceof TLSSocket);
  }

  /** Starts TLS on the connection to the client. The connection to the store stays unencrypted. */
  beginTls(): void {
    const { tls, ended } = this.#options;
    const plain = this.#client.off("data", this.#clientSent);
    // The reply to the request for TLS must leave unencrypted.
    plain.uncork();
    this.#client = new TLSSocket(plain, { isServer: true, secureContext: tls?.() }).on("data", this.#clientSent);
    for (const event of ["error", "end"]) this.#client.on(event, () => ended(false));
  }

  loggedIn(database: string | undefined): void {
    if (database) this.#options.loggedIn?.(database);
  }

  toStore(bytes: Buffer): void {
    this.#store.write(bytes);
  }

  toClient(bytes: Buffer): void {
    if (this.#kept === null) this.#write(bytes);
    else this.#kept.push(bytes);
  }

  /** Buffers the store's responses until `flush` is called. */
  keep(): void {
    this.#kept ??= [];
  }

  /** Removes and returns the buffered responses without sending them to the client. */
  takeKept(): readonly Buffer[] {
    return this.#kept?.splice(0) ?? [];
  }

  flush(): void {
    const kept = this.takeKept();
    this.#kept = null;
    if (kept.length > 0) this.#write(Buffer.concat(kept));
  }

  /** Collects responses until `sendJoined` sends them to the client in one write. */
  join(): void {
    this.#joined ??= [];
  }

  sendJoined(): void {
    const joined = this.#joined ?? [];
    this.#joined = null;
    if (joined.length > 0) this.#client.write(Buffer.concat(joined));
  }

  /** Closes both connections, and discards the responses that were held back. */
  cut(): void {
    this.#kept = null;
    this.#client.uncork();
    this.#store.uncork();
    this.#client.destroy();
    this.#store.destroy();
  }

  /** A chunk may have many messages. A write for each would cost a system call, and wake the other side. */
  #inOneWrite(forward: () => void): void {
    const sockets = [this.#client, this.#store];
    for (const socket of sockets) socket.cork();
    try {
      forward();
    } finally {
      for (const socket of sockets) socket.uncork();
    }
  }

  #write(bytes: Buffer): void {
    if (this.#joined === null) this.#client.write(bytes);
    else this.#joined.push(bytes);
  }
}
