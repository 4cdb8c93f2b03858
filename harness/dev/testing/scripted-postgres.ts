/** A fake PostgreSQL server with scripted responses. Test clients connect to it through a `StoreProxy`. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { StoreProxy } from "../../service/store-proxy/store-proxy.ts";
import { PostgresDialect } from "../../service/stores/postgres/dialect.ts";
import { type Message, MessageReader, message } from "../../service/stores/postgres/messages.ts";

export const READY = message("Z", Buffer.from("I"));
const STARTUP = message("", Buffer.from([0, 3, 0, 0, 0]));

export class ScriptedPostgres implements AsyncDisposable {
  readonly proxy = new StoreProxy();
  readonly #server = createServer((socket) => this.#serve(socket));
  readonly #sockets = new Set<Socket>();
  readonly #clients: Socket[] = [];
  readonly #responses: (one: Message) => readonly Buffer[];
  #port = 0;

  private constructor(responses: (one: Message) => readonly Buffer[]) {
    this.#responses = responses;
  }

  static async start(responses: (one: Message) => readonly Buffer[], name = "postgres"): Promise<ScriptedPostgres> {
    const postgres = new ScriptedPostgres(responses);
    postgres.#server.listen(0, "127.0.0.1");
    await once(postgres.#server, "listening");
    const address = postgres.#server.address();
    const port = typeof address === "object" ? (address?.port ?? 0) : 0;
    postgres.#port = await postgres.proxy.addListener({
      name,
      dialect: PostgresDialect,
      upstream: { host: "127.0.0.1", port },
    });
    return postgres;
  }

  /** Connects a client, and waits for its first ReadyForQuery message. */
  async client(): Promise<Socket> {
    const client = connect({ host: "127.0.0.1", port: this.#port });
    this.#clients.push(client);
    client.write(STARTUP);
    await once(client, "data");
    return client;
  }

  /** Ends every session on the server's side. */
  endSessions(): void {
    for (const socket of this.#sockets) socket.end();
  }

  /** Resets every connection instead of closing it cleanly, as happens when a statement arrives after the close. */
  resetSessions(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) client.destroy();
    await this.proxy[Symbol.asyncDispose]();
    await once(this.#server.close(), "close");
  }

  #serve(socket: Socket): void {
    const reader = new MessageReader(false);
    this.#sockets.add(socket);
    socket.on("error", () => undefined);
    socket.on("data", (bytes) => {
      for (const one of reader.read(bytes)) {
        if (one.type === "") reader.beginTyped();
        socket.write(Buffer.concat(one.type === "" ? [READY] : this.#responses(one)));
      }
    });
  }
}
