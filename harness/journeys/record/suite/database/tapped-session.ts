/**
 * One connection of a suite to PostgreSQL. Between two statements of the test, Idemproof can send its own on it. Only
 * so can it see the rows of a transaction that the test never commits, whatever the driver.
 */

import { connect, type Socket } from "node:net";
import { messageOf } from "../../../../core/fail.ts";
import { BodyReader, type Message, MessageReader, message } from "../../../../service/stores/postgres/messages.ts";

/** The codes of the requests for TLS and for GSSAPI encryption. */
const ENCRYPTION = [80_877_103, 80_877_104];
/** The offset of the first value in a DataRow message. */
const VALUE_AT = 6;
/** Where a startup message has the version of the protocol. */
const VERSION = { from: 4, to: 8 };
const WRITE_TAG = /^(INSERT|UPDATE|DELETE|MERGE) .*[1-9]\d*$/;
/** These settings of Idemproof's own query end with its savepoint or its statement. */
const SETTINGS = `set local role none; set local lock_timeout = 1000; set local statement_timeout = 5000;
  set local timezone = 'UTC'; set local datestyle = 'ISO'; set local extra_float_digits = 3; set local jit = off`;

interface OwnQuery {
  /** How many ReadyForQuery messages the query still waits for. */
  left: number;
  value: string;
  error?: string | undefined;
  readonly end: () => void;
}

/** What a session tells the server's tap, and asks of it. */
export interface SessionRules {
  /** The login waits for this. It resolves to the database and the user that the session really gets. */
  open(database: string, user: string): Promise<{ readonly database: string; readonly user: string }>;
  /** Returns the SQL that the server gets in place of the client's. */
  rewritten(sql: string): string;
  /** Returns why a statement must not reach the server, or undefined if it may. */
  refusalOf(sql: string): string | undefined;
  completed(session: TappedSession, sql: string, hasChangedRows: boolean): void;
}

export class TappedSession {
  database = "";
  /** The `application_name` of the connection. */
  process = "";
  /** When the client last sent something, by `performance.now()`. */
  activeAt = 0;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #rules: SessionRules;
  /** The SQL of each prepared statement, by its name. */
  readonly #prepared = new Map<string, string>();
  /** The statements that the client has sent since the server was last ready. */
  readonly #running = new Set<string>();
  readonly #ofClient = new MessageReader(false);
  readonly #ofServer = new MessageReader(true);
  /** As in ReadyForQuery: idle, in a transaction, or in a failed one. */
  #status = "I";
  /** How many ReadyForQuery messages the client waits for. */
  #awaited = 1;
  #isInBatch = false;
  #hasSaidGoodbye = false;
  #own: OwnQuery | undefined;

  constructor(client: Socket, server: URL, rules: SessionRules) {
    this.#client = client;
    this.#server = connect({ host: server.hostname, port: Number(server.port || 5432), noDelay: true });
    this.#rules = rules;
    this.#listen(client, this.#server, (bytes) => this.#fromClient(bytes));
    this.#listen(this.#server, client, (bytes) => this.#fromServer(bytes));
    this.#server.on("close", () => this.#own?.end());
  }

  get isOpen(): boolean {
    return !this.#hasSaidGoodbye && this.#client.readable && this.#server.writable;
  }

  get isIdle(): boolean {
    return this.#awaited === 0 && !this.#isInBatch && this.#own === undefined;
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
        // The client does not speak PostgreSQL's protocol, so the server would close the connection too.
        this.destroy();
      }
    });
  }

  #fromClient(bytes: Buffer): void {
    const passed: Buffer[] = [];
    for (const one of this.#ofClient.read(bytes)) {
      if (one.type === "") return void this.#begin(one);
      const refusal = this.#rules.refusalOf(this.#noteStatement(one));
      if (refusal !== undefined) return void this.#client.end(message("E", `SFATAL\0C42501\0M${refusal}\0`));
      passed.push(this.#rewritten(one));
      if ("QSF".includes(one.type)) this.#awaited += 1;
      if ("QSFPBED".includes(one.type)) this.#isInBatch = "PBED".includes(one.type);
      this.#hasSaidGoodbye = one.type === "X";
      this.activeAt = performance.now();
    }
    this.#server.write(Buffer.concat(passed));
  }

  /** Returns the SQL of a Query, Parse, or Bind message, and "" for any other message. */
  #noteStatement(one: Message): string {
    if (!"QPB".includes(one.type)) return "";
    const body = new BodyReader(one);
    const [first, second] = [body.text(), body.text()];
    if (one.type === "P") this.#prepared.set(first, second);
    const sql = one.type === "Q" ? first : (this.#prepared.get(one.type === "P" ? first : second) ?? "");
    if (this.isIdle) this.#running.clear();
    this.#running.add(sql);
    return sql;
  }

  #rewritten(one: Message): Buffer {
    if (!"QP".includes(one.type)) return one.bytes;
    // Latin-1 keeps every byte. A Parse message has the name of its statement before the SQL.
    const fields = new BodyReader(one).rest().toString("latin1").split("\0");
    const at = Number(one.type === "P");
    const sql = this.#rules.rewritten(fields[at] ?? "");
    return sql === fields[at] ? one.bytes : message(one.type, Buffer.from(fields.with(at, sql).join("\0"), "latin1"));
  }

  #begin(first: Message): void {
    const body = new BodyReader(first);
    if (ENCRYPTION.includes(body.int32())) return void this.#client.write("N");
    const parameters = new Map<string, string>();
    for (let name = body.text(); name !== ""; name = body.text()) parameters.set(name, body.text());
    this.database = parameters.get("database") ?? parameters.get("user") ?? "";
    this.process = parameters.get("application_name") ?? "";
    this.#ofClient.beginTyped();
    // A request to cancel a statement has no parameters.
    if (!parameters.has("user")) return void this.#server.write(first.bytes);
    void this.#rules.open(this.database, parameters.get("user") ?? "").then(
      ({ database, user }) => {
        this.database = database;
        const texts = Buffer.from(
          `${[...parameters.set("database", database).set("user", user)].flat().join("\0")}\0\0`,
        );
        this.#server.write(message("", Buffer.concat([first.bytes.subarray(VERSION.from, VERSION.to), texts])));
      },
      (error: unknown) => this.#client.end(message("E", `SFATAL\0C08004\0M${messageOf(error)}\0`)),
    );
  }

  #fromServer(bytes: Buffer): void {
    const isPassed = this.#own === undefined;
    if (isPassed) this.#client.write(bytes);
    for (const one of this.#ofServer.read(bytes)) {
      // A notification is meant for the test.
      if (this.#own !== undefined && one.type !== "A") this.#takeOwn(one, this.#own);
      else if (!isPassed) this.#client.write(one.bytes);
      else if (one.type === "Z") [this.#status, this.#awaited] = [new BodyReader(one).byte(), this.#awaited - 1];
      else if (one.type === "C")
        this.#rules.completed(this, [...this.#running].join(";"), WRITE_TAG.test(new BodyReader(one).text()));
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
