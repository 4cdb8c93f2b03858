/**
 * The protocol of MySQL and MariaDB. Each query is one step. Outside of a transaction a write is two steps, executed and
 * committed: the proxy puts `begin` and `commit` around it. Where that would change its meaning, the write stays whole.
 */

import { together } from "../../gate/batch.ts";
import type { Command, Dialect } from "../../gate/dialect.ts";
import type { StepResult } from "../../gate/held-session.ts";
import { lockedBy, type Statement } from "../../gate/statement.ts";
import type { Wire } from "../../gate/wire.ts";
import { errorPacket, type Packet, PacketReader, plainGreeting, queryPacket } from "./packets.ts";
import { type AnswerKind, AnswerReader } from "./response.ts";
import { hasTableLocksAfter, isSplittable, mysqlStatements, readsRowCount, restoringRowCount } from "./statements.ts";

const COMMAND = { quit: 0x01, query: 0x03, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19, fetch: 0x1c };
const UNANSWERED: readonly number[] = [COMMAND.quit, COMMAND.longData, COMMAND.close];

const TABLE_FULL = { code: 1114, message: "The table is full" };

interface Request {
  readonly bytes: Buffer;
  readonly statements: readonly Statement[];
  readonly identity: string;
  /** Null: the server does not answer it. */
  readonly kind: AnswerKind | null;
  /** The text of a statement that this command prepares. */
  readonly prepares?: string;
}

interface Expected {
  readonly answer: AnswerReader;
  /** The client has not sent this command. */
  readonly isOwn: boolean;
  readonly prepares: string | undefined;
  readonly resolve: ((result: StepResult) => void) | null;
}

export class MysqlDialect implements Dialect {
  /** The server's lists of waiting sessions are too slow to ask, so that a wait is told by its time. */
  readonly pid = null;
  hasSaidGoodbye = false;
  splitCommit: Dialect["splitCommit"] = null;
  readonly #wire: Wire;
  readonly #fromClient = new PacketReader();
  readonly #fromServer = new PacketReader();
  readonly #prepared = new Map<number, string>();
  readonly #expected: Expected[] = [];
  #phase: "greeting" | "login" | "commands" = "greeting";
  #isInTransaction = false;
  /** False: each statement begins a transaction, which the client ends. JDBC and Python's clients work like that. */
  #isAutocommit = true;
  #hasTableLocks = false;
  /** The response to the client's last statement, if the proxy's `commit` or `rollback` came after it. */
  #splitResponse: AnswerReader | null = null;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  get isInTransaction(): boolean {
    return this.#isInTransaction || this.splitCommit !== null;
  }

  get isQuiet(): boolean {
    return this.#expected.length === 0;
  }

  *clientSent(bytes: Buffer): Iterable<Command> {
    for (const one of this.#fromClient.read(bytes)) {
      if (this.#phase !== "commands" || one.sequence !== 0) this.#wire.toStore(one.bytes);
      else yield this.#commandOf(this.#requestOf(one));
    }
  }

  storeSent(bytes: Buffer): void {
    for (const one of this.#fromServer.read(bytes)) this.#serverSent(one);
  }

  #commandOf(request: Request): Command {
    const { statements, identity } = request;
    const statement = together(statements);
    // These open a transaction or handle locks, and show others no rows.
    const mayPublish = !/^(begin|start|lock|unlock|do)\b/.test(statement.text);
    return {
      statement,
      identity,
      publishes: () => (mayPublish && this.#commitsAtOnce && !this.#canSplit(request) ? lockedBy(statement) : []),
      pass: () => this.#send(request, null),
      execute: () => this.#execute(request),
      // No server refuses to unlock tables. The locks would stay on a pooled connection and block every request.
      refuse: () =>
        /^unlock tables?$/.test(statement.text) ? this.#execute(request) : this.#refuse(statement.kind === "commit"),
    };
  }

  #requestOf({ bytes, payload }: Packet): Request {
    const code = payload[0] ?? 0;
    const plain = { bytes, statements: [], identity: "" };
    if (code === COMMAND.quit) this.hasSaidGoodbye = true;
    if (UNANSWERED.includes(code)) return { ...plain, kind: null };
    if (code === COMMAND.prepare) return { ...plain, kind: "prepared", prepares: payload.subarray(1).toString() };
    if (code === COMMAND.fetch) return { ...plain, kind: "rows" };
    if (code !== COMMAND.query && code !== COMMAND.execute) return { ...plain, kind: "single" };
    const isQuery = code === COMMAND.query;
    const sql = isQuery ? payload.subarray(1).toString() : (this.#prepared.get(payload.readUInt32LE(1)) ?? "");
    const identity = isQuery ? sql : `${sql} ${payload.subarray(5).toString("latin1")}`;
    return { bytes, statements: mysqlStatements(sql), identity, kind: "results" };
  }

  get #commitsAtOnce(): boolean {
    return this.#isAutocommit && !this.#isInTransaction;
  }

  #canSplit({ statements }: Request): boolean {
    return this.#commitsAtOnce && !this.#hasTableLocks && isSplittable(statements);
  }

  async #execute(request: Request): Promise<StepResult> {
    const isAlone = this.#canSplit(request);
    if (isAlone) {
      this.splitCommit = { execute: () => this.#end("commit"), refuse: () => this.#refuse(true) };
      this.#sendOwn("begin", null);
    }
    const found = await new Promise<StepResult>((resolve) => this.#send(request, resolve));
    // What failed has nothing to commit, so its end is no step of its own.
    if (isAlone && found.hasFailed) await this.#end("rollback");
    return found;
  }

  async #refuse(isCommit: boolean): Promise<StepResult> {
    if (isCommit) await this.#end("rollback");
    this.#splitResponse = null;
    this.#wire.takeKept();
    this.#wire.toClient(errorPacket(TABLE_FULL.code, TABLE_FULL.message));
    return { result: `error ${TABLE_FULL.code} ${TABLE_FULL.message}`, hasFailed: true };
  }

  #end(how: "commit" | "rollback"): Promise<StepResult> {
    this.splitCommit = null;
    return new Promise((resolve) => this.#sendOwn(how, resolve));
  }

  #send({ bytes, kind, prepares, statements }: Request, resolve: Expected["resolve"]): void {
    this.#hasTableLocks = hasTableLocksAfter(statements, this.#hasTableLocks);
    if (this.#splitResponse !== null && readsRowCount(prepares ?? statements[0]?.text ?? "")) {
      for (const sql of restoringRowCount(this.#splitResponse.rowCount)) this.#sendOwn(sql, null);
    }
    if (kind !== null) {
      const isSplit = this.splitCommit !== null;
      const answer = new AnswerReader(kind, isSplit);
      this.#splitResponse = isSplit ? answer : null;
      this.#expected.push({ answer, isOwn: false, prepares, resolve });
    }
    this.#wire.toStore(bytes);
  }

  #sendOwn(sql: string, resolve: Expected["resolve"]): void {
    this.#expected.push({ answer: new AnswerReader("results"), isOwn: true, prepares: undefined, resolve });
    this.#wire.toStore(queryPacket(sql));
  }

  #serverSent(one: Packet): void {
    if (this.#phase !== "commands") {
      this.#wire.toClient(this.#phase === "greeting" ? plainGreeting(one) : one.bytes);
      if (this.#phase === "greeting") this.#phase = "login";
      else if (one.payload[0] === 0) this.#phase = "commands";
      return;
    }
    const [expected] = this.#expected;
    const isComplete = expected?.answer.add(one);
    if (expected?.isOwn !== true) this.#wire.toClient(one.bytes);
    if (expected === undefined || !isComplete) return;
    this.#expected.shift();
    const { answer, prepares, resolve } = expected;
    if (answer.preparedId !== null) this.#prepared.set(answer.preparedId, prepares ?? "");
    this.#isInTransaction = answer.isInTransaction ?? this.#isInTransaction;
    this.#isAutocommit = answer.isAutocommit ?? this.#isAutocommit;
    resolve?.(answer.result);
  }
}
