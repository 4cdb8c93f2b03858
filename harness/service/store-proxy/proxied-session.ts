/**
 * One connection from a replica to a store, through the store proxy. While the proxy is in holding mode ("closed"),
 * each statement waits for `release`, and its response waits for `deliver`.
 */
import type { Socket } from "node:net";
import type { SecureContext } from "node:tls";
import type { Refusal } from "../../model/run/statement-fault.ts";
import { startsTransaction } from "../../model/text/sql.ts";
import type { Address } from "../network/address.ts";
import type { Command, Dialect, DialectClass, Part } from "./dialect.ts";
import type { HeldSession, SentStatement, SessionEvents, Step, StepResult } from "./held-session.ts";
import { COMMIT, isEnd, lockedBy } from "./statement.ts";
import { readOrClose } from "./unreadable.ts";
import { Wire } from "./wire.ts";

export interface ProxiedStore {
  /** The store's name in the target file, such as `postgres.eu`. */
  readonly name: string;
  readonly upstream: Address;
  readonly dialect: DialectClass;
  /** If set, the proxy terminates TLS for clients that ask for it. */
  readonly tls?: (() => SecureContext) | undefined;
}

const SPLIT_COMMIT = { statement: COMMIT, identity: "commit", isSplitCommit: true };

const LISTENS = /(^|; ?)(listen|[ps]?subscribe)\b/;

export class ProxiedSession implements HeldSession {
  readonly database: string;
  login: string | undefined;
  readonly #wire: Wire;
  readonly #dialect: Dialect;
  readonly #events: SessionEvents;
  readonly #waiting: Command[] = [];
  /** Tables that a request has changed or locked in the open transaction. */
  readonly #locked = new Set<string>();
  #held: Step | null = null;
  /**
   * The command or batch part to execute when the held step is released. Null if that step is a commit that the proxy
   * added.
   */
  #heldPart: Part | null = null;
  /** Whether the open transaction has made a plain read. If so, it already has its snapshot. */
  #hasRead = false;
  /**
   * The step that the store is executing. `isLeft` means that the proxy was opened meanwhile, so `deliver` will not be
   * called.
   */
  #working: { readonly resolve: (result: StepResult) => void; isLeft: boolean } | null = null;
  #isBackground = false;
  /**
   * Whether the open transaction belongs to a worker. A worker is recognised by the job query that it also sends while
   * the replica is idle.
   */
  #isWorker = false;
  #isEnded = false;

  constructor(client: Socket, { name, upstream, dialect: StoreDialect, tls }: ProxiedStore, events: SessionEvents) {
    this.database = name;
    this.#events = events;
    this.#wire = new Wire(client, upstream, {
      tls,
      loggedIn: (database) => {
        this.login = database;
        events.onLogin?.(name, database);
      },
      clientSent: (bytes) => this.#read(() => this.#clientSent(bytes)),
      storeSent: (bytes) => this.#read(() => this.#storeSent(bytes)),
      ended: (byStore) => this.cut(byStore),
    });
    this.#dialect = new StoreDialect(this.#wire);
  }

  get pid(): number | null {
    return this.#dialect.pid;
  }

  get held(): Step | null {
    return this.#held;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  get isAborted(): boolean {
    return this.#dialect.isAborted ?? false;
  }

  get isInTransaction(): boolean {
    return this.#dialect.isInTransaction;
  }

  get isPaused(): boolean {
    return this.#held !== null || (this.#working === null && !this.#isBackground);
  }

  get keepsOthersWaiting(): boolean {
    return !this.isInTransaction && this.#waiting.length > (this.#held === null ? 0 : 1);
  }

  get isPreparing(): boolean {
    return this.#working === null && !this.#isBackground && !this.#dialect.isQuiet;
  }

  release(): Promise<StepResult> {
    const [step, part] = [this.#some(this.#held), this.#heldPart];
    const whole = this.#takeHeld();
    return this.#await(step, this.#some(part ?? whole).execute());
  }

  refuse(refusal?: Refusal): Promise<StepResult> {
    return this.#await(this.#some(this.#held), this.#some(this.#takeHeld()).refuse(refusal));
  }

  /** Gives the client its response. If the proxy has split the command, it holds the next part instead. */
  deliver(): void {
    if (this.#isEnded || this.#working !== null) return;
    if (this.#dialect.splitCommit !== null) {
      this.#hold({ ...SPLIT_COMMIT, publishes: [...this.#locked] });
      return;
    }
    const { nextPart } = this.#dialect;
    if (nextPart) {
      this.#holdPart(nextPart, true);
      return;
    }
    this.#wire.flush();
    this.#advance();
  }

  open(): void {
    if (this.#isEnded) return;
    this.#held = null;
    this.#heldPart = null;
    const { splitCommit, nextPart } = this.#dialect;
    const rest = splitCommit ? { ...SPLIT_COMMIT, ...splitCommit } : nextPart;
    if (this.#working === null && rest) void this.#await(rest, rest.execute());
    if (this.#working === null) this.deliver();
    else this.#working.isLeft = true;
  }

  cut(byStore = false): void {
    if (this.#isEnded) return;
    const lacksResponse = this.#held !== null || this.#working !== null;
    this.#events.tap()?.ended(this, lacksResponse || this.#wire.isKeeping);
    this.#isEnded = true;
    this.#waiting.length = 0;
    this.#held = null;
    this.#wire.cut();
    this.#working?.resolve({ result: "the connection ended", hasFailed: true });
    this.#working = null;
    this.#events.onEnded(this, lacksResponse || (byStore && !this.#dialect.hasSaidGoodbye));
  }

  #read(read: () => void): void {
    readOrClose(this.database, read, () => this.cut(true));
  }

  #clientSent(bytes: Buffer): void {
    const sent: Command[] = [];
    for (const command of this.#dialect.clientSent(bytes)) {
      const { user = "", statements = [] } = command.ofLogin ?? {};
      for (const statement of statements) this.#events.onUse?.(this.database, user, statement);
      sent.push(command);
      this.#waiting.push(command);
      this.#advance();
    }
    if (this.#events.joinsReplies() && isPipeline(sent)) this.#wire.join();
  }

  #storeSent(bytes: Buffer): void {
    this.#dialect.storeSent(bytes);
    if (this.#working === null) this.#forgetTransaction();
    this.#advance();
  }

  #forgetTransaction(): void {
    if (!this.#dialect.isQuiet || this.isInTransaction) return;
    this.#locked.clear();
    this.#isWorker = false;
    this.#hasRead = false;
  }

  /**
   * Forwards queued commands until one can affect other requests. A closed proxy holds that command once all earlier
   * ones have their responses.
   */
  #advance(): void {
    while (this.#held === null && !this.#wire.isKeeping && !this.#isEnded) {
      const [next] = this.#waiting;
      if (next === undefined) {
        if (this.#dialect.isQuiet) this.#wire.sendJoined();
        return;
      }
      const isDecision = this.#isDecision(next);
      if (isDecision && this.#events.isClosed()) {
        if (this.#dialect.isQuiet) this.#holdPart((this.#events.splitsBatches() && next.split?.()) || next, false);
        return;
      }
      this.#waiting.shift();
      if (next.statement.waitsInStore || LISTENS.test(next.statement.text)) this.#events.onListen?.();
      if (next.statement.waitsInStore) this.#wire.sendJoined();
      if (isDecision) this.#lock(next);
      next.pass(this.#events.tap()?.sent(this, next));
    }
  }

  /**
   * Whether the command can affect other requests, and so must be scheduled. `begin` cannot, and neither can the end of
   * a transaction that changed nothing.
   */
  #isDecision({ statement, identity }: Command): boolean {
    if (this.#isWorker || statement.kind === "none" || statement.kind === "begin") return false;
    if (isEnd(statement) && this.#locked.size > 0) return true;
    if (isEnd(statement) && !statement.locks && statement.reads.length === 0) return false;
    this.#isBackground = this.#events.isBackground(statement, identity);
    this.#isWorker = this.#isBackground && this.#locked.size === 0 && /\bskip locked\b/.test(statement.text);
    return !this.#isBackground;
  }

  #holdPart(part: Part, isPart: boolean): void {
    const { statement, identity, faults } = part;
    const publishes = isEnd(statement) ? [...this.#locked, ...lockedBy(statement)] : part.publishes();
    const snapshot = this.#snapshotOf(part);
    this.#heldPart = part;
    this.#hold({
      statement,
      identity,
      publishes,
      isSplitCommit: false,
      isPart,
      snapshot,
      faults,
      whole: part.whole?.(),
    });
  }

  #snapshotOf({ statement }: Part): Step["snapshot"] {
    const { isAutocommit = true, usesSnapshots } = this.#dialect;
    const isInTransaction = this.isInTransaction || !isAutocommit || startsTransaction(statement.text);
    if (!isInTransaction || this.#hasRead || isEnd(statement)) return undefined;
    return usesSnapshots ? "taken" : "by-default";
  }

  #hold(step: Omit<Step, "session" | "heldAt">): void {
    this.#held = { ...step, session: this, heldAt: performance.now() };
    this.#events.onHeld(this.#held);
  }

  /** Returns the client's command or the split commit, or null if a later part of a batch was held. */
  #takeHeld(): Pick<Command, "execute" | "refuse"> | null {
    const { isSplitCommit, isPart, statement } = this.#some(this.#held);
    if (this.#heldPart !== null) this.#lock(this.#heldPart);
    this.#hasRead ||= statement.kind === "read";
    this.#held = null;
    this.#heldPart = null;
    this.#wire.keep();
    if (isSplitCommit) return this.#dialect.splitCommit;
    return isPart ? null : (this.#waiting.shift() ?? null);
  }

  #some<Value>(held: Value | null): Value {
    if (held === null) throw new Error("no statement is held here");
    return held;
  }

  #lock({ statement }: Part): void {
    for (const table of lockedBy(statement)) this.#locked.add(table);
  }

  /** Resolves with the response, or when the connection ends. */
  #await(sent: SentStatement, response: Promise<StepResult>): Promise<StepResult> {
    const onResult = this.#events.tap()?.sent(this, sent);
    return new Promise((resolve) => {
      const working = { resolve, isLeft: false };
      this.#working = working;
      void response.then((result) => {
        onResult?.(result);
        this.#working = null;
        this.#forgetTransaction();
        if (working.isLeft) this.open();
        resolve(result);
      });
    });
  }
}

/**
 * Redis executes pipelined commands together and replies in one packet. A client that gets none of the replies resends
 * all commands.
 */
function isPipeline(sent: readonly Command[]): boolean {
  const losesReply = sent.some(({ faults }) => faults?.includes("reply-lost"));
  return sent.length > 1 && losesReply && !sent.some(({ statement }) => statement.waitsInStore);
}
