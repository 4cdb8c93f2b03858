/**
 * One connection of a suite to PostgreSQL. Between two statements of the test, Idemproof can send its own on it. Only
 * so can it see the rows of a transaction that the test never commits, whatever the driver.
 */
import { connect, type Socket } from "node:net";
import { BodyReader, type Message, MessageReader, message } from "../../../../stores/postgres/messages.ts";

/** The codes of the requests for TLS and for GSSAPI encryption. */
const ENCRYPTION = [80_877_103, 80_877_104];
/** In a row, after the number of its columns and the length of the first one. */
const VALUE_AT = 6;
const WRITE_TAG = /^(INSERT|UPDATE|DELETE|MERGE) .*[1-9]\d*$/;
/** They end with the savepoint or the statement. */
const SETTINGS = `set local role none; set local lock_timeout = 1000; set local statement_timeout = 5000;
  set local timezone = 'UTC'; set local datestyle = 'ISO'; set local extra_float_digits = 3; set local jit = off`;

interface OwnQuery {
  /** How many ReadyForQuery messages belong to it. */
  left: number;
  value: string;
  error?: string | undefined;
  readonly end: () => void;
}

export class TappedSession {
  database = "";
  /** Its `application_name`. */
  process = "";
  /** When the client last sent something, by `performance.now()`. */
  activeAt = 0;
  /** How many of its statements have changed rows. */
  writes = 0;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #prepare: (database: string) => Promise<void>;
  readonly #ofClient = new MessageReader(false);
  readonly #ofServer = new MessageReader(true);
  #hasBegun = false;
  /** As in ReadyForQuery: idle, in a transaction, or in a failed one. */
  #status = "I";
  /** How many ReadyForQuery messages the client waits for. */
  #due = 1;
  #isInBatch = false;
  #hasSaidGoodbye = false;
  #own: OwnQuery | undefined;

  /** The login waits for `prepare`, which gets the name of the database. */
  constructor(client: Socket, server: URL, prepare: (database: string) => Promise<void>) {
    this.#client = client;
    this.#server = connect({ host: server.hostname, port: Number(server.port), noDelay: true });
    this.#prepare = prepare;
    this.#listen(client, this.#server, (bytes) => this.#fromClient(bytes));
    this.#listen(this.#server, client, (bytes) => this.#fromServer(bytes));
    this.#server.on("close", () => this.#own?.end());
  }

  get isOpen(): boolean {
    return !this.#hasSaidGoodbye && this.#client.readable && this.#server.writable;
  }

  get isIdle(): boolean {
    return this.#due === 0 && !this.#isInBatch && this.#own === undefined;
  }

  get isInTransaction(): boolean {
    return this.#status === "T";
  }

  /** Resolves to the one value of the query. The rollback releases its locks, and keeps an error from the test. */
  async value(sql: string): Promise<string> {
    if (!this.isIdle || this.#status === "E") throw new Error("the connection of the test is busy, or has failed");
    const texts = this.isInTransaction
      ? [`savepoint idemproof; ${SETTINGS}; ${sql}`, "rollback to savepoint idemproof; release savepoint idemproof"]
      : [`${SETTINGS}; ${sql}`];
    this.#client.pause();
    const own = await new Promise<OwnQuery>((resolve) => {
      const query: OwnQuery = { left: texts.length, value: "", end: () => resolve(query) };
      this.#own = query;
      this.#server.write(Buffer.concat(texts.map((text) => message("Q", text))));
    });
    this.#client.resume();
    if (own.error !== undefined || own.left > 0) throw new Error(own.error ?? "the connection of the test has ended");
    return own.value;
  }

  destroy(): void {
    this.#client.destroy();
    this.#server.destroy();
  }

  #listen(from: Socket, to: Socket, take: (bytes: Buffer) => void): void {
    from.on("error", () => undefined).on("close", () => to.end());
    from.on("data", (bytes: Buffer) => {
      try {
        take(bytes);
      } catch {
        // It does not speak the protocol, and the server would end it too.
        this.destroy();
      }
    });
  }

  /** The bytes go on before they are read, because every statement of the suite waits here. */
  #fromClient(bytes: Buffer): void {
    if (this.#hasBegun) this.#server.write(bytes);
    for (const one of this.#ofClient.read(bytes)) {
      if (one.type === "") return void this.#begin(one);
      if ("QSF".includes(one.type)) this.#due += 1;
      if ("QSFPBED".includes(one.type)) this.#isInBatch = "PBED".includes(one.type);
      this.#hasSaidGoodbye = one.type === "X";
      this.activeAt = performance.now();
    }
  }

  #begin(first: Message): void {
    const body = new BodyReader(first);
    if (ENCRYPTION.includes(body.int32())) return void this.#client.write("N");
    const parameters = new Map<string, string>();
    for (let name = body.text(); name !== ""; name = body.text()) parameters.set(name, body.text());
    this.database = parameters.get("database") ?? parameters.get("user") ?? "";
    this.process = parameters.get("application_name") ?? "";
    this.#ofClient.beginTyped();
    this.#hasBegun = true;
    void this.#prepare(this.database).then(() => this.#server.write(first.bytes));
  }

  #fromServer(bytes: Buffer): void {
    const isPassed = this.#own === undefined;
    if (isPassed) this.#client.write(bytes);
    for (const one of this.#ofServer.read(bytes)) {
      // A notification is meant for the test.
      if (this.#own !== undefined && one.type !== "A") this.#takeOwn(one, this.#own);
      else if (!isPassed) this.#client.write(one.bytes);
      else if (one.type === "Z") [this.#status, this.#due] = [new BodyReader(one).byte(), this.#due - 1];
      else if (one.type === "C" && WRITE_TAG.test(new BodyReader(one).text())) this.writes += 1;
    }
  }

  #takeOwn(one: Message, own: OwnQuery): void {
    const body = new BodyReader(one).rest();
    if (one.type === "D") own.value = body.subarray(VALUE_AT).toString();
    if (one.type === "E") own.error ??= /\0M([^\0]*)/.exec(body.toString())?.[1] ?? "an error";
    if (one.type === "Z") own.left -= 1;
    if (own.left > 0) return;
    this.#own = undefined;
    own.end();
  }
}
