/** The protocol of Redis. Each command is one step, and so is everything between MULTI and EXEC. */
import type { Command, Dialect } from "../../store-proxy/dialect.ts";
import type { StepResult } from "../../store-proxy/held-session.ts";
import { lockedBy, type Statement } from "../../store-proxy/statement.ts";
import type { Wire } from "../../store-proxy/wire.ts";
import { faultsOf, isSubscription, readCommand, transaction } from "./command.ts";
import { RespReader, replyText, wordsOf } from "./resp.ts";

/**
 * Subscription messages are not replies to a command. RESP3 gives them their own type, and in RESP2 they begin with
 * their name.
 */
const PUSH = ">".charCodeAt(0);
const MESSAGE = /^\*[34]\r\n\$\d+\r\n[ps]?(message|(un)?subscribe)\r\n/;

const OUT_OF_MEMORY = "OOM command not allowed when used memory > 'maxmemory'.";
const DISCARD = Buffer.from("*1\r\n$7\r\nDISCARD\r\n");

export class RedisDialect implements Dialect {
  /** No session id is needed, because Redis sessions never wait for each other's locks. */
  readonly pid = null;
  readonly isInTransaction = false;
  readonly splitCommit = null;
  hasSaidGoodbye = false;
  readonly #wire: Wire;
  readonly #commands = new RespReader();
  readonly #replies = new RespReader();
  /** One callback for each command that has no reply yet, or null if the command is not a step. */
  readonly #expected: (((reply: StepResult) => void) | null)[] = [];
  /** The commands since MULTI, or null if no transaction is open. */
  #queued: Statement[] | null = null;
  #hasSubscribed = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  get isQuiet(): boolean {
    return this.#expected.length === 0;
  }

  *clientSent(bytes: Buffer): Iterable<Command> {
    for (const command of this.#commands.read(bytes)) yield this.#commandOf(command);
  }

  storeSent(bytes: Buffer): void {
    for (const reply of this.#replies.read(bytes)) {
      const isMessage = reply[0] === PUSH || (this.#hasSubscribed && MESSAGE.test(reply.toString("latin1", 0, 32)));
      const resolve = isMessage ? null : this.#expected.shift();
      this.#wire.toClient(reply);
      const result = replyText(reply);
      resolve?.({ result, hasFailed: result.startsWith("error") });
    }
  }

  #commandOf(bytes: Buffer): Command {
    const words = wordsOf(bytes);
    const name = words[0]?.toLowerCase();
    const isReplied = !isSubscription(words);
    this.#hasSubscribed ||= !isReplied;
    if (name === "quit") this.hasSaidGoodbye = true;
    const statement = this.#statementOf(words);
    return {
      statement,
      identity: words.join(" "),
      faults: faultsOf(statement),
      publishes: () => lockedBy(statement),
      pass: (onResult) => (isReplied ? this.#send(bytes, onResult ?? null) : this.#wire.toStore(bytes)),
      execute: () => new Promise((resolve) => this.#send(bytes, resolve)),
      refuse: () => this.#refuse(name === "exec"),
    };
  }

  /** Redis only queues the commands of a transaction, so EXEC is the step. */
  #statementOf(words: readonly string[]): Statement {
    const statement = readCommand(words);
    const nothing: Statement = { ...statement, kind: "none" };
    const name = words[0]?.toLowerCase();
    if (name === "multi") {
      this.#queued = [];
      return nothing;
    }
    if (this.#queued === null) return statement;
    if (name === "exec" || name === "discard") {
      const commands = this.#queued;
      this.#queued = null;
      return name === "exec" ? transaction(commands) : nothing;
    }
    this.#queued.push(statement);
    return nothing;
  }

  async #refuse(isTransaction: boolean): Promise<StepResult> {
    // Discard the commands that Redis has queued since MULTI.
    if (isTransaction) await new Promise((resolve) => this.#send(DISCARD, resolve));
    this.#wire.takeKept();
    this.#wire.toClient(Buffer.from(`-${OUT_OF_MEMORY}\r\n`));
    return { result: OUT_OF_MEMORY, hasFailed: true };
  }

  #send(bytes: Buffer, resolve: ((reply: StepResult) => void) | null): void {
    this.#expected.push(resolve);
    this.#wire.toStore(bytes);
  }
}
