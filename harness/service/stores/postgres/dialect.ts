/**
 * The PostgreSQL wire protocol for the store proxy. An autocommit write becomes two steps of an interleaving: execute
 * and commit. For that, the proxy delays the Sync, or wraps a simple query in `begin` and `commit`. Batches are split
 * the same way.
 */
import type { Refusal } from "../../../model/run/statement-fault.ts";
import { startsTransaction } from "../../../model/text/sql.ts";
import { wholeOf } from "../../store-proxy/batch.ts";
import type { Command, Dialect, Part } from "../../store-proxy/dialect.ts";
import type { StepResult } from "../../store-proxy/held-session.ts";
import { sqlFaults } from "../../store-proxy/possible-faults.ts";
import { COMMIT, isEnd, lockedBy, NOTHING, type Statement } from "../../store-proxy/statement.ts";
import type { Wire } from "../../store-proxy/wire.ts";
import { type Batch, batchOf } from "./batch.ts";
import { CHANGE_PROBE, hasOnlyLocked, mayBeUnchanged, ProbeResponse } from "./change-probe.ts";
import { answerEncryption } from "./encryption.ts";
import { bytesOf, type Group, GroupReader, SYNC, withoutCommit } from "./group.ts";
import { Isolation } from "./isolation.ts";
import { BodyReader, type Message, MessageReader, message } from "./messages.ts";
import { PassedResponses } from "./passed-responses.ts";
import { type Expectation, PostgresResponse } from "./response.ts";
import { SessionRole } from "./session-role.ts";
import { DATA_STATEMENTS } from "./statements.ts";

const CANCEL_REQUEST = 80_877_102;

/** The error for a refused write. Database clients do not retry a transaction automatically after it. */
const DISK_FULL = raising("53100", "could not extend file: No space left on device");
/**
 * The queries that inject each error. The real server raises the error, so it also aborts the transaction, and
 * savepoints behave normally.
 */
const ERRORS: Readonly<Record<Refusal, Buffer>> = {
  "write-refused": DISK_FULL,
  deadlock: raising("40P01", "deadlock detected"),
  "serialization-failure": raising("40001", "could not serialize access due to concurrent update"),
};
/** The type bytes of the CommandComplete and ReadyForQuery messages. */
const COMMAND_COMPLETE = "C".charCodeAt(0);
const READY_FOR_QUERY = "Z".charCodeAt(0);
const UNLOCKS_ALL = { kind: "write", touchesAll: true, locks: true } as const;
const SNAPSHOT_LEVELS = /repeatable\W+read|serializable/i;

export class PostgresDialect implements Dialect {
  pid: number | null = null;
  hasSaidGoodbye = false;
  splitCommit: Dialect["splitCommit"] = null;
  nextPart: Part | null = null;
  usesSnapshots = false;
  readonly #wire: Wire;
  readonly #fromClient = new MessageReader(false);
  readonly #fromStore = new MessageReader(true);
  readonly #passed = new PassedResponses();
  readonly #isolation = new Isolation();
  readonly #role = new SessionRole();
  readonly #groups = new GroupReader();
  /**
   * The transaction state from ReadyForQuery: I (idle), T (in a transaction), or E (in a failed transaction). Null
   * until the login is finished.
   */
  #state: string | null = null;
  /** Whether the last group ended with a Flush, which leaves its transaction open. */
  #hasFlushed = false;
  /** The number of forwarded queries or pipelines that still await their ReadyForQuery. */
  #outstanding = 0;
  #awaited: { readonly answer: PostgresResponse; readonly resolve: (result: StepResult) => void } | null = null;
  #hasSessionLock = false;
  #isCopying = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  get isInTransaction(): boolean {
    return this.#state !== "I" || this.splitCommit !== null || this.#hasFlushed;
  }

  get isAborted(): boolean {
    return this.#state === "E";
  }

  get isQuiet(): boolean {
    return this.#state !== null && this.#outstanding === 0 && this.#awaited === null;
  }

  *clientSent(bytes: Buffer): Iterable<Command> {
    for (const one of this.#fromClient.read(bytes)) {
      if (one.type === "X") this.hasSaidGoodbye = true;
      if (one.type === "") this.#startup(one);
      else if (this.#state === null || this.#isCopying || one.type === "X") this.#wire.toStore(one.bytes);
      else {
        const group = this.#groups.add(one);
        if (group !== null) yield this.#commandOf(group);
      }
    }
  }

  storeSent(bytes: Buffer): void {
    for (const one of this.#fromStore.read(bytes)) {
      const awaited = this.#awaited;
      const part = awaited?.answer.add(one);
      if (!part?.isOwn) this.#wire.toClient(one.bytes);
      if (one.type === "K") this.pid = new BodyReader(one).int32();
      if (one.type === "Z") this.#ready(one);
      this.#passed.add(one);
      // `G` is CopyInResponse. `W` is CopyBothResponse, which starts a replication stream.
      if (one.type === "G" || one.type === "W") this.#beginCopy();
      if (awaited === null || !part?.isLast) continue;
      this.#awaited = null;
      awaited.resolve(awaited.answer.result);
    }
  }

  #startup(one: Message): void {
    if (answerEncryption(one.bytes, this.#wire)) return;
    const code = new BodyReader(one).int32();
    this.usesSnapshots = SNAPSHOT_LEVELS.test(one.bytes.toString("latin1"));
    this.#isolation.login(one.bytes.toString("latin1"));
    this.#role.login(one.bytes.toString());
    this.#wire.loggedIn(/\0database\0([^\0]+)/.exec(one.bytes.toString())?.[1]);
    if (code !== CANCEL_REQUEST) this.#fromClient.beginTyped();
    this.#wire.toStore(one.bytes);
  }

  #ready(one: Message): void {
    this.#state = new BodyReader(one).byte();
    this.#hasFlushed = false;
    this.#isCopying = false;
    this.#outstanding = Math.max(0, this.#outstanding - 1);
  }

  /** Forwards the copy response at once, because most clients send their data only after they receive it. */
  #beginCopy(): void {
    if (this.#wire.isKeeping) {
      this.#wire.flush();
      this.#wire.keep();
    }
    this.#isCopying = true;
    for (const data of this.#groups.takeCopyData()) this.#wire.toStore(data.bytes);
  }

  #commandOf(group: Group): Command {
    const statement = this.#statementOf(group);
    const identity = `${statement.text} ${group.parameters}`;
    this.usesSnapshots ||= SNAPSHOT_LEVELS.test(group.parameters);
    const isAtOnce = (): boolean =>
      this.#state === "I" && group.end !== "H" && !this.#canSplit(group) && !startsTransaction(statement.text);
    const command: Command = {
      statement,
      identity,
      ofLogin: { user: this.#role.user, statements: this.#role.ofUser(group.statements, group.parameters) },
      faults: sqlFaults(statement, this.#isolation.levelOf(statement, group.parameters)),
      whole: () => wholeOf(group.statements.map((one) => one.statement)),
      split: () => {
        if (this.#canSplit(group)) return { ...command, execute: () => this.#executeAndProbe(group) };
        const batch = batchOf(group, this.#state === "I");
        // Do not split a batch after a Flush. An implicit transaction is then open, and a simple query would end it.
        return batch === null || this.#hasFlushed ? null : this.#partOf(group, batch, 0);
      },
      publishes: () => (isAtOnce() ? lockedBy(statement) : []),
      pass: (onResult) => this.#pass(group, onResult),
      execute: () => (this.#canSplit(group) ? this.#executeUncommitted(group) : this.#execute(group)),
      // If the client sent a Flush, hide the error's ReadyForQuery, because the client does not expect one yet.
      refuse: (refusal = "write-refused") =>
        isEnd(group.statement)
          ? this.#refuseBlock(ERRORS[refusal])
          : this.#ask([ERRORS[refusal]], { own: group.end === "H" ? ["Z"] : [] }),
    };
    return command;
  }

  #statementOf({ executes, end, statement }: Group): Statement {
    // Treat a lone Sync after a Flush as a commit, because it commits the statements executed before.
    if (executes === 0) return end === "S" && this.#hasFlushed && this.#state === "I" ? COMMIT : NOTHING;
    if (/\bpg_(try_)?advisory_lock/.test(statement.text)) this.#hasSessionLock = true;
    if (statement.text === "discard all" && this.#hasSessionLock) return { ...statement, ...UNLOCKS_ALL };
    // Ignore `pg_advisory_unlock_all()` if the session has taken no such lock. A pool may send it after each use.
    return statement.text === "select pg_advisory_unlock_all()" && !this.#hasSessionLock ? NOTHING : statement;
  }

  #canSplit({ statement, statements: [first, second], end }: Group): boolean {
    if (this.#state !== "I" || statement.kind !== "write" || first === undefined || second !== undefined) return false;
    if (end === "S") return first.type !== "CopyStmt";
    return end === "Q" && [...DATA_STATEMENTS, "ExecuteStmt"].includes(first.type);
  }

  #partOf(group: Group, batch: Batch, index: number): Part | null {
    const part = batch.parts[index];
    if (part === undefined) return null;
    const { statement, bytes, executes } = part;
    const isQuery = group.end === "Q";
    const execute = async (): Promise<StepResult> => {
      this.nextPart = null;
      const next = this.#partOf(group, batch, index + 1);
      const begins = isQuery && batch.isImplicit && index === 0;
      if (!isQuery) this.#hasFlushed = true;
      const found = isQuery
        ? await this.#ask(begins ? [message("Q", "begin"), bytes] : [bytes], { own: begins ? ["C", "Z", "Z"] : [] })
        : await this.#ask([bytes, message("H")], { executes });
      const goesOn = next !== null && !found.hasFailed;
      // Drop this part's ReadyForQuery, because the client expects only one, after the whole batch.
      if (isQuery && (goesOn || batch.isImplicit)) this.#dropKept(READY_FOR_QUERY);
      if (goesOn) this.nextPart = next;
      else await this.#endBatch(group, batch, found);
      return found;
    };
    return { statement, identity: `${statement.text} ${group.parameters}`, publishes: () => [], execute };
  }

  /** Finishes a split batch. After an error, the remaining parts are not sent, because PostgreSQL would skip them. */
  async #endBatch({ end }: Group, { isImplicit }: Batch, { hasFailed }: StepResult): Promise<void> {
    if (end === "H" || (end === "Q" && !isImplicit)) return;
    const isInBlock = end === "Q";
    const commit = { execute: () => this.#commitSplit(isInBlock), refuse: () => this.#refuseSplit(isInBlock) };
    if (isImplicit && !hasFailed) this.splitCommit = commit;
    else await commit.execute();
  }

  #dropKept(type: number): void {
    for (const bytes of this.#wire.takeKept()) if (bytes[0] !== type) this.#wire.toClient(bytes);
  }

  #pass(group: Group, onResult?: (result: StepResult) => void): void {
    if (onResult)
      this.#passed.expect(this.#outstanding, group.end === "H" ? { executes: group.executes } : {}, onResult);
    if (group.end === "H") this.#hasFlushed = true;
    else this.#outstanding += 1;
    this.#wire.toStore(bytesOf(group));
  }

  #execute(group: Group): Promise<StepResult> {
    if (group.end === "H") this.#hasFlushed = true;
    return this.#ask([bytesOf(group)], group.end === "H" ? { executes: group.executes } : {});
  }

  async #executeUncommitted(group: Group): Promise<StepResult> {
    const isInBlock = group.end === "Q";
    const commit = { execute: () => this.#commitSplit(isInBlock), refuse: () => this.#refuseSplit(isInBlock) };
    this.splitCommit = commit;
    const found = isInBlock
      ? await this.#ask([message("Q", "begin"), bytesOf(group)], { own: ["C", "Z", "Z"] })
      : await this.#ask([withoutCommit(group)], { executes: group.executes });
    // End a failed statement's transaction immediately. It has nothing to commit, so it needs no second step.
    if (found.hasFailed) await commit.execute();
    return found;
  }

  /**
   * Executes a write and checks whether it changed or locked a row. If it did neither, it is committed without a
   * separate step.
   */
  async #executeAndProbe(group: Group): Promise<StepResult> {
    const found = await this.#executeUncommitted(group);
    if (found.hasFailed || !mayBeUnchanged(group.statement, found)) return found;
    const probed = await this.#ask([CHANGE_PROBE], new ProbeResponse({}));
    if (!probed.hasFailed && probed.result !== "SELECT 1")
      return hasOnlyLocked(group.statement, found) ? { ...found, hasOnlyLocked: true } : found;
    // Send a Sync after a failed probe, because the server ignores all messages until it gets one.
    if (probed.hasFailed && group.end === "Q") await this.#ask([SYNC], { own: ["Z"] });
    const committed = await this.#commitSplit(group.end === "Q");
    return [probed, committed].find(({ hasFailed }) => hasFailed) ?? { ...found, hasChangedNothing: true };
  }

  #commitSplit(isInBlock: boolean): Promise<StepResult> {
    this.splitCommit = null;
    return isInBlock ? this.#ask([message("Q", "commit")], { own: ["C"] }) : this.#ask([SYNC], {});
  }

  #refuseSplit(isInBlock: boolean): Promise<StepResult> {
    this.splitCommit = null;
    // The client must not read that the statement was complete. It may need the other responses, such as ParseComplete.
    this.#dropKept(COMMAND_COMPLETE);
    return isInBlock ? this.#refuseBlock() : this.#ask([DISK_FULL], {});
  }

  #refuseBlock(error = DISK_FULL): Promise<StepResult> {
    return this.#ask([error, message("Q", "rollback")], { own: ["Z", "C"] });
  }

  #ask(messages: readonly Buffer[], expectation: Expectation | PostgresResponse): Promise<StepResult> {
    return new Promise((resolve) => {
      const response = expectation instanceof PostgresResponse ? expectation : new PostgresResponse(expectation);
      this.#awaited = { answer: response, resolve };
      this.#wire.toStore(Buffer.concat(messages));
    });
  }
}

function raising(sqlState: string, text: string): Buffer {
  return message("Q", `do $$ begin raise exception '${text}' using errcode = '${sqlState}'; end $$`);
}
