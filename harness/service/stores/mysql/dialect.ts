/**
 * The MySQL and MariaDB wire protocol for the store proxy. Each statement is one step of an interleaving. The proxy
 * wraps an autocommit write in `begin` and `commit` to make it two steps, unless that would change its meaning.
 */

import { isStep, together, wholeOf } from "../../store-proxy/batch.ts";
import type { Command, Dialect, Part } from "../../store-proxy/dialect.ts";
import type { StepResult } from "../../store-proxy/held-session.ts";
import { sqlFaults } from "../../store-proxy/possible-faults.ts";
import { lockedBy, type Statement } from "../../store-proxy/statement.ts";
import { readText } from "../../store-proxy/unreadable.ts";
import type { Wire } from "../../store-proxy/wire.ts";
import {
  databaseInLogin,
  errorPacket,
  FULL_BYTES,
  type Packet,
  PacketReader,
  packet,
  plainGreeting,
  queryPacket,
  renumber,
} from "./packets.ts";
import { type ResponseKind, ResponseReader } from "./response.ts";
import {
  batchParts,
  hasTableLocksAfter,
  isSplittable,
  mysqlStatements,
  readsRowCount,
  restoringRowCount,
} from "./statements.ts";

const COMMAND = {
  quit: 0x01,
  query: 0x03,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  setOption: 0x1b,
  fetch: 0x1c,
};
const WITHOUT_RESPONSE: readonly number[] = [COMMAND.quit, COMMAND.longData, COMMAND.close];

/** The login flag that allows several statements in one query. Without it, the server rejects such a batch. */
const MULTI_STATEMENTS = 0x1_0000;
/** Matches the isolation levels at which a plain read takes locks or sees uncommitted rows. */
const SEES_WRITES = /\b(serializable|read.uncommitted)\b/i;

const TABLE_FULL = { code: 1114, sqlState: "HY000", message: "The table is full" };
const DEADLOCK = {
  code: 1213,
  sqlState: "40001",
  message: "Deadlock found when trying to get lock; try restarting transaction",
};

interface Request {
  readonly bytes: Buffer;
  readonly statements: readonly Statement[];
  readonly identity: string;
  /** The kind of response to expect, or null if the server sends none. */
  readonly kind: ResponseKind | null;
  /** The text of a statement that this command prepares. */
  readonly prepares?: string;
  /** Set for a statement of a split batch. The client must get one response with consecutive sequence numbers. */
  readonly batch?: { readonly sequence: { last: number }; readonly hasMore: boolean };
}

interface Expected {
  readonly answer: ResponseReader;
  /** Whether the proxy, and not the client, sent this command. */
  readonly isOwn: boolean;
  readonly prepares: string | undefined;
  readonly batch?: Request["batch"];
  readonly resolve: ((result: StepResult) => void) | null;
}

export class MysqlDialect implements Dialect {
  /**
   * No session id is used, because MySQL's lock tables are too slow to query. A lock wait is detected by its duration
   * instead.
   */
  readonly pid = null;
  hasSaidGoodbye = false;
  splitCommit: Dialect["splitCommit"] = null;
  nextPart: Part | null = null;
  /** If false, a statement begins a transaction that the client must end. JDBC and Python clients use that mode. */
  isAutocommit = true;
  readonly #wire: Wire;
  readonly #fromClient = new PacketReader();
  readonly #fromServer = new PacketReader();
  readonly #prepared = new Map<number, string>();
  readonly #expected: Expected[] = [];
  #phase: "greeting" | "login" | "commands" = "greeting";
  #isInTransaction = false;
  /** Null until the client begins its login. */
  #allowsBatches: boolean | null = null;
  #seesWrites = false;
  #hasTableLocks = false;
  /**
   * The response to the client's last statement, if the proxy wrapped it in a transaction. It is used to restore
   * `row_count()`.
   */
  #splitResponse: ResponseReader | null = null;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  get isInTransaction(): boolean {
    return this.#isInTransaction || this.splitCommit !== null;
  }

  get isQuiet(): boolean {
    return this.#phase === "commands" && this.#expected.length === 0;
  }

  *clientSent(bytes: Buffer): Iterable<Command> {
    for (const one of this.#fromClient.read(bytes)) {
      if (this.#allowsBatches === null) this.#wire.loggedIn(databaseInLogin(one.payload));
      this.#allowsBatches ??= one.payload.length >= 4 && (one.payload.readUInt32LE(0) & MULTI_STATEMENTS) !== 0;
      if (this.#phase !== "commands" || one.sequence !== 0) this.#wire.toStore(one.bytes);
      else yield this.#commandOf(this.#requestOf(one));
    }
  }

  storeSent(bytes: Buffer): void {
    for (const one of this.#fromServer.read(bytes)) this.#serverSent(one);
  }

  #commandOf(request: Request): Command {
    const { statements, identity } = request;
    const read = together(statements);
    this.#seesWrites ||= read.kind === "none" && SEES_WRITES.test(identity);
    const statement = this.#seesWrites && read.kind === "read" ? { ...read, locks: true } : read;
    // These statements open a transaction or handle locks. They make no rows visible to other sessions.
    const mayPublish = !/^(begin|start|lock|unlock|do)\b/.test(statement.text);
    return {
      statement,
      identity,
      // A session with table locks never waits for a row, so it cannot get a deadlock.
      faults: sqlFaults(statement).filter((fault) => fault !== "deadlock" || !this.#hasTableLocks),
      publishes: () => (mayPublish && this.#commitsAtOnce && !this.#canSplit(request) ? lockedBy(statement) : []),
      whole: () => {
        const isCommitted = this.#commitsAtOnce && statement.writes.length > 0 && readsRowCount(statement.text);
        return wholeOf(statements) ?? (isCommitted ? "a write that reads row_count()" : undefined);
      },
      split: () => this.#split(request),
      pass: (onResult) => this.#send(request, onResult ?? null),
      execute: () => this.#execute(request),
      refuse: (refusal) => {
        // Roll back the whole transaction, as InnoDB does on a deadlock. With autocommit, each later statement then
        // commits separately.
        if (refusal === "deadlock") return this.#refuse(true, DEADLOCK);
        // Never refuse `unlock tables`, because no real server does. The locks would stay on a pooled connection and
        // block every request.
        if (/^unlock tables?$/.test(statement.text)) return this.#execute(request);
        return this.#refuse(statement.kind === "commit");
      },
    };
  }

  /** Splits a batch. This is safe in MySQL, where each statement of a batch commits as if it had been sent alone. */
  #split({ bytes, statements }: Request): Part | null {
    const isBatch = this.#allowsBatches && bytes[4] === COMMAND.query && statements.length > 1;
    const parts = isBatch && bytes.length < FULL_BYTES ? batchParts(bytes.subarray(5)) : null;
    if (parts === null) return null;
    const sequence = { last: 0 };
    const requests = parts.map(
      ({ sql, statement }, index): Request => ({
        bytes: packet(0, Buffer.concat([Buffer.from([COMMAND.query]), sql])),
        statements: [statement],
        identity: sql.toString(),
        kind: "results",
        batch: { sequence, hasMore: index < parts.length - 1 },
      }),
    );
    return this.#partOf(requests);
  }

  /** Returns the next part of a batch: the first statement that is a step, together with the settings before it. */
  #partOf(requests: readonly Request[]): Part | null {
    const index = requests.findIndex(({ statements }) => statements.some(isStep));
    const main = requests.at(index);
    if (main === undefined) return null;
    const count = index < 0 ? requests.length : index + 1;
    const command = this.#commandOf(main);
    const execute = async (): Promise<StepResult> => {
      this.nextPart = null;
      let found: StepResult = { result: "ok", hasFailed: false };
      // Skip the rest of the batch after an error, as the server would.
      for (const request of requests.slice(0, count)) if (!found.hasFailed) found = await this.#execute(request);
      if (!found.hasFailed) this.nextPart = this.#partOf(requests.slice(count));
      return found;
    };
    // The statement may commit at once, because a setting before it can switch autocommit on.
    return {
      ...command,
      execute,
      ...(count > 1 && !isSplittable(main.statements) && { publishes: () => lockedBy(command.statement) }),
    };
  }

  #requestOf({ bytes, payload }: Packet): Request {
    const code = payload[0] ?? 0;
    const plain = { bytes, statements: [], identity: "" };
    if (code === COMMAND.quit) this.hasSaidGoodbye = true;
    if (code === COMMAND.setOption) this.#allowsBatches = payload[1] === 0;
    if (WITHOUT_RESPONSE.includes(code)) return { ...plain, kind: null };
    if (code === COMMAND.prepare) return { ...plain, kind: "prepared", prepares: readText(payload.subarray(1)) };
    if (code === COMMAND.fetch) return { ...plain, kind: "rows" };
    if (code !== COMMAND.query && code !== COMMAND.execute) return { ...plain, kind: "single" };
    const isQuery = code === COMMAND.query;
    const sql = isQuery ? readText(payload.subarray(1)) : (this.#prepared.get(payload.readUInt32LE(1)) ?? "");
    const identity = isQuery ? sql : `${sql} ${readText(payload.subarray(5), "latin1")}`;
    return { bytes, statements: mysqlStatements(sql), identity, kind: "results" };
  }

  get #commitsAtOnce(): boolean {
    return this.isAutocommit && !this.#isInTransaction;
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
    // Roll back a failed statement immediately. It has nothing to commit, so it needs no second step.
    if (isAlone && found.hasFailed) await this.#end("rollback");
    return found;
  }

  async #refuse(rollsBack: boolean, { code, sqlState, message } = TABLE_FULL): Promise<StepResult> {
    if (rollsBack) await this.#end("rollback");
    this.#splitResponse = null;
    this.#wire.takeKept();
    this.#wire.toClient(errorPacket(code, message, sqlState));
    return { result: `error ${code} ${message}`, hasFailed: true };
  }

  #end(how: "commit" | "rollback"): Promise<StepResult> {
    this.splitCommit = null;
    return new Promise((resolve) => this.#sendOwn(how, resolve));
  }

  #send({ bytes, kind, prepares, statements, batch }: Request, resolve: Expected["resolve"]): void {
    this.#hasTableLocks = hasTableLocksAfter(statements, this.#hasTableLocks);
    if (this.#splitResponse !== null && readsRowCount(prepares ?? statements[0]?.text ?? "")) {
      for (const sql of restoringRowCount(this.#splitResponse.rowCount)) this.#sendOwn(sql, null);
    }
    if (kind !== null) {
      const isSplit = this.splitCommit !== null;
      const response = new ResponseReader(kind, isSplit, batch?.hasMore);
      this.#splitResponse = isSplit ? response : null;
      this.#expected.push({ answer: response, isOwn: false, prepares, batch, resolve });
    }
    this.#wire.toStore(bytes);
  }

  #sendOwn(sql: string, resolve: Expected["resolve"]): void {
    this.#expected.push({ answer: new ResponseReader("results"), isOwn: true, prepares: undefined, resolve });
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
    const sequence = expected?.batch?.sequence;
    if (sequence !== undefined) sequence.last = renumber(one, sequence.last);
    if (expected?.isOwn !== true) this.#wire.toClient(one.bytes);
    if (expected === undefined || !isComplete) return;
    this.#expected.shift();
    const { answer, prepares, resolve } = expected;
    if (answer.preparedId !== null) this.#prepared.set(answer.preparedId, prepares ?? "");
    this.#isInTransaction = answer.isInTransaction ?? this.#isInTransaction;
    this.isAutocommit = answer.isAutocommit ?? this.isAutocommit;
    resolve?.(answer.result);
  }
}
