/**
 * The store proxy of one replica, with a listener for each store. An open proxy forwards bytes unchanged. A closed
 * proxy holds every statement until it is released.
 */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { listenLocally, portOf } from "../network/port.ts";
import { type HeldSession, mentions, type SessionEvents, type StatementTap, type Step } from "./held-session.ts";
import { ProxiedSession, type ProxiedStore } from "./proxied-session.ts";
import { StartStatements } from "./start-statements.ts";
import type { Statement } from "./statement.ts";
import { UsedNames } from "./used-names.ts";

export class StoreProxy implements AsyncDisposable {
  /** The observer of all statements. It is set only while a trace is being recorded. */
  tap: StatementTap | undefined;
  /** Tells whether a session's statements are currently left out of traces. */
  isUntraced: ((session: HeldSession) => boolean) | undefined;
  /** Set while a lost reply is being injected. The replies to a pipeline are then sent together. */
  joinsReplies = false;
  /** The databases that the service has logged in to, by the name of their store. */
  readonly logins = new Map<string, Set<string>>();
  readonly usedNames = new UsedNames();
  readonly ofStart = new StartStatements();
  readonly #listeners: Server[] = [];
  readonly #stores = new Set<string>();
  readonly #unread = new Set<Socket>();
  #isReading = true;
  readonly #sessions = new Set<HeldSession>();
  /**
   * The texts of background statements, which the replica sends without a request, such as a periodic cleanup. The
   * proxy does not hold them.
   */
  readonly #background = new Set<string>();
  /** The tables that background statements write to. */
  readonly backgroundWrites = new Set<string>();
  #hasListened = false;
  #isOfRequest: (identity: string) => boolean = () => false;
  #isClosed = false;
  #splitsBatches = false;
  #isLearning = false;
  readonly #waiters = new Set<() => void>();
  #watcher: ((step: Step) => void) | null = null;
  #hasLostSession = false;

  /**
   * Registers a session, such as a connection to a store or an outgoing call. While `events.isClosed()` is true, the
   * session must hold each step and call `onHeld`. It calls `onEnded` after its last step.
   */
  admit(open: (events: SessionEvents) => HeldSession): void {
    this.#sessions.add(
      open({
        isBackground: (statement, identity) => this.#isBackground(statement, identity),
        isClosed: () => this.#isClosed,
        splitsBatches: () => this.#splitsBatches,
        joinsReplies: () => this.joinsReplies,
        tap: () => this.tap,
        onLogin: (store, database) => this.logins.set(store, new Set(this.logins.get(store)).add(database)),
        onUse: (store, user, statement) => this.usedNames.note(store, user, statement),
        onListen: () => {
          this.#hasListened = true;
        },
        onHeld: (step) => {
          this.#watcher?.(step);
          this.#change();
        },
        onEnded: (ended, isLost) => {
          this.#sessions.delete(ended);
          if (isLost) this.#hasLostSession = true;
          this.#change();
        },
      }),
    );
  }

  /** Listens for connections to a store, and resolves to the port on this machine. */
  async addListener(store: ProxiedStore): Promise<number> {
    const listener = createServer({ noDelay: true }, (client) =>
      this.#isReading
        ? this.admit((events) => new ProxiedSession(client, store, events))
        : this.#forward(client, store),
    );
    this.#stores.add(store.name);
    this.#listeners.push(listener);
    await listenLocally(listener);
    return portOf(listener);
  }

  serves(store: string): boolean {
    return this.#stores.has(store);
  }

  /**
   * Runs `work`. The proxy forwards connections that open meanwhile without parsing their traffic, because a migration
   * may use any protocol feature.
   */
  async withoutReading(work: () => Promise<void>): Promise<void> {
    this.#isReading = false;
    try {
      await work();
    } finally {
      this.#isReading = true;
    }
  }

  /** Whether the interleaving scheduler releases the steps, and not a `watcher`. */
  get isScheduled(): boolean {
    return this.#isClosed && this.#watcher === null;
  }

  /** Whether a store may push a message at any time: after `LISTEN`, or on a connection that the proxy only pipes. */
  get mayNotify(): boolean {
    return this.#hasListened || this.#unread.size > 0;
  }

  get storeCount(): number {
    return this.#listeners.length;
  }

  get sessions(): Iterable<HeldSession> {
    return this.#sessions;
  }

  /** The statements that this proxy is holding, oldest first. */
  get held(): readonly Step[] {
    return [...this.#sessions].flatMap(({ held }) => held ?? []).sort((one, other) => one.heldAt - other.heldAt);
  }

  /** Whether the store ended a session, or a client stopped waiting for a statement, since `close` was called. */
  get hasLostSession(): boolean {
    return this.#hasLostSession;
  }

  /**
   * Holds every statement from now on. A statement that contains one of `keyNames` is held even if a background job
   * sends the same text.
   */
  close(keyNames: readonly string[] = [], { splitsBatches = false } = {}): void {
    this.#splitsBatches = splitsBatches;
    this.#isOfRequest = (identity) => mentions(identity, keyNames);
    this.#hasLostSession = false;
    this.#watcher = null;
    this.#isClosed = true;
  }

  /** Releases all held statements, and stops holding new ones. */
  reopen(): void {
    this.#splitsBatches = false;
    this.#isClosed = false;
    for (const session of this.#sessions) session.open();
  }

  /**
   * Holds every new statement and passes it to `watcher`, which must release it. The returned function stops the watch.
   * `watcher` still gets the statements that are waiting at that time.
   */
  watch(watcher: (step: Step) => void, isOfRequest: (identity: string) => boolean = () => false): () => void {
    this.#isOfRequest = isOfRequest;
    this.#watcher = watcher;
    this.#isClosed = true;
    return () => {
      // Reopen the proxy only if `close` or another watcher has not taken it over since.
      if (this.#watcher === watcher) this.#isClosed = false;
    };
  }

  /** Records all statements until `stopLearning` as background statements, which no request sends. */
  learnBackground(): void {
    this.#isLearning = true;
  }

  stopLearning(): void {
    this.#isLearning = false;
    this.ofStart.end();
  }

  /** Whether the replica has sent statements before any request. */
  get hasBackground(): boolean {
    return this.#background.size > 0;
  }

  sendsWhileIdle({ text }: Statement): boolean {
    return this.#background.has(text);
  }

  /** Resolves when a statement is held or a session ends, and after `ms` at the latest. */
  change(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        this.#waiters.delete(finish);
        resolve();
      };
      const timer = setTimeout(finish, ms);
      this.#waiters.add(finish);
    });
  }

  /** Calls `listener` whenever a statement is held or a session ends, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#waiters.add(listener);
    return () => void this.#waiters.delete(listener);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const session of this.#sessions) session.cut();
    for (const socket of this.#unread) socket.destroy();
    await Promise.all(this.#listeners.map((listener) => once(listener.close(), "close")));
  }

  #forward(client: Socket, { upstream }: ProxiedStore): void {
    const store = connect({ ...upstream, noDelay: true });
    for (const [from, to] of [
      [client, store],
      [store, client],
    ] as const) {
      this.#unread.add(from);
      from.on("error", () => to.destroy()).on("close", () => this.#unread.delete(from));
      from.pipe(to);
    }
  }

  #isBackground(statement: Statement, identity: string): boolean {
    const { text, writes, waitsInStore } = statement;
    this.ofStart.note(statement);
    if (this.#isLearning) this.#background.add(text);
    if (this.#isLearning) for (const table of writes) this.backgroundWrites.add(table);
    // A blocking command counts as background, because a worker that waits for a job would never finish its step.
    return (waitsInStore === true || this.#background.has(text)) && !this.#isOfRequest(identity);
  }

  #change(): void {
    for (const finish of this.#waiters) finish();
  }
}
