/**
 * One connection of a replica to a store, which passes through the gate. While the gate is closed, the session holds
 * every statement until it is released, and keeps the answer back until it is delivered.
 */
import type { Socket } from "node:net";
import type { Command, Dialect, DialectClass } from "./dialect.ts";
import type { HeldSession, SessionEvents, Step, StepResult } from "./held-session.ts";
import { COMMIT, isEnd, lockedBy } from "./statement.ts";
import { type Upstream, Wire } from "./wire.ts";

export interface GatedStore {
  /** Its name in the target file, such as `postgres.eu`. */
  readonly name: string;
  readonly upstream: Upstream;
  readonly dialect: DialectClass;
}

export class GatedSession implements HeldSession {
  readonly database: string;
  readonly #wire: Wire;
  readonly #dialect: Dialect;
  readonly #events: SessionEvents;
  readonly #waiting: Command[] = [];
  /** Tables that a request has changed or locked in the open transaction. */
  readonly #locked = new Set<string>();
  #held: Step | null = null;
  /** The step that the store works on. `isLeft`: the gate was opened meanwhile, so no `deliver` will come. */
  #working: { readonly resolve: (result: StepResult) => void; isLeft: boolean } | null = null;
  #isBackground = false;
  /** The open transaction is that of a worker, which has looked for a job as it does while the replica is idle. */
  #isWorker = false;
  #isEnded = false;

  constructor(client: Socket, { name, upstream, dialect: StoreDialect }: GatedStore, events: SessionEvents) {
    this.database = name;
    this.#events = events;
    this.#wire = new Wire(client, upstream, {
      clientSent: (bytes) => this.#clientSent(bytes),
      storeSent: (bytes) => this.#storeSent(bytes),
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

  get isInTransaction(): boolean {
    return this.#dialect.isInTransaction;
  }

  get standsStill(): boolean {
    return this.#held !== null || (this.#working === null && !this.#isBackground);
  }

  get keepsOthersWaiting(): boolean {
    return !this.isInTransaction && this.#waiting.length > (this.#held === null ? 0 : 1);
  }

  release(): Promise<StepResult> {
    return this.#await(this.#takeHeld().execute());
  }

  refuse(): Promise<StepResult> {
    return this.#await(this.#takeHeld().refuse());
  }

  /** Gives the client its answer, or, after the first half of a write, holds the second half. */
  deliver(): void {
    if (this.#isEnded || this.#working !== null) return;
    if (this.#dialect.splitCommit !== null) {
      this.#hold({ statement: COMMIT, publishes: [...this.#locked], identity: "commit", isSplitCommit: true });
      return;
    }
    this.#wire.flush();
    this.#advance();
  }

  open(): void {
    if (this.#isEnded) return;
    this.#held = null;
    const { splitCommit } = this.#dialect;
    if (this.#working === null && splitCommit !== null) void this.#await(splitCommit.execute());
    if (this.#working === null) this.deliver();
    else this.#working.isLeft = true;
  }

  cut(byStore = false): void {
    if (this.#isEnded) return;
    const isUnanswered = this.#held !== null || this.#working !== null;
    this.#isEnded = true;
    this.#waiting.length = 0;
    this.#held = null;
    this.#wire.cut();
    this.#working?.resolve({ result: "the connection ended", hasFailed: true });
    this.#working = null;
    this.#events.onEnded(this, isUnanswered || (byStore && !this.#dialect.hasSaidGoodbye));
  }

  #clientSent(bytes: Buffer): void {
    for (const command of this.#dialect.clientSent(bytes)) {
      this.#waiting.push(command);
      this.#advance();
    }
  }

  #storeSent(bytes: Buffer): void {
    this.#dialect.storeSent(bytes);
    if (this.#dialect.isQuiet && !this.isInTransaction) {
      this.#locked.clear();
      this.#isWorker = false;
    }
    this.#advance();
  }

  /** Holds the first command that decides something, once all that was sent before it is answered. */
  #advance(): void {
    while (this.#held === null && !this.#wire.isKeeping && !this.#isEnded) {
      const [next] = this.#waiting;
      if (next === undefined) return;
      const isDecision = this.#isDecision(next);
      if (isDecision && this.#events.isClosed()) {
        if (this.#dialect.isQuiet) this.#holdCommand(next);
        return;
      }
      this.#waiting.shift();
      if (isDecision) this.#lock(next);
      next.pass();
    }
  }

  /** `begin` decides nothing, and neither does the end of a transaction in which no request has changed anything. */
  #isDecision({ statement, identity }: Command): boolean {
    if (this.#isWorker || statement.kind === "none" || statement.kind === "begin") return false;
    if (isEnd(statement) && this.#locked.size > 0) return true;
    if (isEnd(statement) && !statement.locks && statement.reads.length === 0) return false;
    this.#isBackground = this.#events.isBackground(statement, identity);
    this.#isWorker = this.#isBackground && this.#locked.size === 0 && /\bskip locked\b/.test(statement.text);
    return !this.#isBackground;
  }

  #holdCommand(command: Command): void {
    const { statement, identity } = command;
    const publishes = isEnd(statement) ? [...this.#locked, ...lockedBy(statement)] : command.publishes();
    this.#hold({ statement, identity, publishes, isSplitCommit: false });
  }

  #hold(step: Omit<Step, "session" | "heldAt">): void {
    this.#held = { ...step, session: this, heldAt: performance.now() };
    this.#events.onHeld(this.#held);
  }

  #takeHeld(): Pick<Command, "execute" | "refuse"> {
    const command = this.#held?.isSplitCommit === false ? this.#waiting.shift() : undefined;
    const taken = command ?? this.#dialect.splitCommit;
    if (this.#held === null || taken === null) throw new Error("no statement is held here");
    if (command !== undefined) this.#lock(command);
    this.#held = null;
    this.#wire.keep();
    return taken;
  }

  #lock({ statement }: Command): void {
    for (const table of lockedBy(statement)) this.#locked.add(table);
  }

  /** Resolves with the answer, or when the connection ends. */
  #await(answer: Promise<StepResult>): Promise<StepResult> {
    return new Promise((resolve) => {
      const working = { resolve, isLeft: false };
      this.#working = working;
      void answer.then((result) => {
        this.#working = null;
        if (working.isLeft) this.open();
        resolve(result);
      });
    });
  }
}
