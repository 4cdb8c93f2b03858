/**
 * A connection of a replica, the connection to the store that belongs to it, and the responses kept back between them.
 */
import { connect, type Socket } from "node:net";

/** `path`: a socket file. */
export type Upstream = { readonly host: string; readonly port: number } | { readonly path: string };

interface WireEvents {
  readonly clientSent: (bytes: Buffer) => void;
  readonly storeSent: (bytes: Buffer) => void;
  /**
   * `byStore`: the store ended its connection first. A reset means the same: it is the reaction to a statement that was
   * in transit when the store ended the session.
   */
  readonly ended: (byStore: boolean) => void;
}

export class Wire {
  readonly #client: Socket;
  readonly #store: Socket;
  /** Null: responses pass at once. */
  #kept: Buffer[] | null = null;

  constructor(client: Socket, upstream: Upstream, { clientSent, storeSent, ended }: WireEvents) {
    const store = connect({ ...upstream, noDelay: true });
    this.#client = client.on("data", clientSent);
    this.#store = store.on("data", (bytes) => {
      // A response has several messages. Each write of its own would wake the replica.
      client.cork();
      try {
        storeSent(bytes);
      } finally {
        client.uncork();
      }
    });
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

  toStore(bytes: Buffer): void {
    this.#store.write(bytes);
  }

  toClient(bytes: Buffer): void {
    if (this.#kept === null) this.#client.write(bytes);
    else this.#kept.push(bytes);
  }

  /** Keeps responses back until `flush`. */
  keep(): void {
    this.#kept ??= [];
  }

  /** Takes out the responses that were kept so far. The client does not get them. */
  takeKept(): readonly Buffer[] {
    return this.#kept?.splice(0) ?? [];
  }

  flush(): void {
    const kept = this.takeKept();
    this.#kept = null;
    if (kept.length > 0) this.#client.write(Buffer.concat(kept));
  }

  /** What was kept back is lost. */
  cut(): void {
    this.#kept = null;
    this.#client.uncork();
    this.#client.destroy();
    this.#store.destroy();
  }
}
