/**
 * Tracks one of the two requests of an interleaving: the statements that the proxy holds for it, and the store response
 * that triggered each.
 */

import type { Side } from "../../../model/run/interleaving.ts";
import { accessOf, asOneName } from "../../../service/store-proxy/access.ts";
import type { Catalogue } from "../../../service/store-proxy/catalogue.ts";
import type { Step } from "../../../service/store-proxy/held-session.ts";
import { type Move, nameOf } from "../../../service/store-proxy/move.ts";
import type { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import type { RequestHabits } from "./request-habits.ts";

export interface Request {
  readonly proxy: StoreProxy;
  /** The forms in which the request's key can appear in statements. */
  readonly keyNames: readonly string[];
  /** Sends the request, and resolves when it has ended, with or without a response. */
  readonly send: () => Promise<unknown>;
}

export interface HeldMove extends Move {
  readonly step: Step;
}

export interface RequestOptions {
  readonly catalogueOf: (database: string) => Catalogue;
  readonly habits: RequestHabits;
  /** The `performance.now()` time after which the proxy stops holding statements. */
  readonly until: number;
  /** How long to wait for a statement. Set for commands, which need time to start. Default: `AWAY_MS`. */
  readonly awayMs?: number;
}

/** How long to wait for a request's next statement before assuming that the request is busy with other work. */
const AWAY_MS = 1_500;
/** How long to wait for an expected statement, such as one whose connection is still being opened. */
const DUE_MS = 250;
/** How long to wait for a request to react to a store response while other statements of that request are pending. */
const REACTION_MS = 3;

export class ScheduledRequest implements Disposable {
  readonly side: Side;
  readonly proxy: StoreProxy;
  /** When the request got its HTTP response, or zero before that. */
  respondedAt = 0;
  /** How many of the request's statements have been released and are waiting for a lock. */
  blocked = 0;
  readonly #options: RequestOptions;
  readonly #moves = new WeakMap<Step, HeldMove>();
  readonly #stopListening: () => void;
  #wake: (() => void) | null = null;
  #arrivals = 0;
  /**
   * The last store response that the request got: the name of that move, the index of the next move, and how many
   * statements followed.
   */
  #cause = { name: "start", next: 0, followers: 0 };
  /** The request sent nothing after that response, so its next statement has another cause. */
  #isIdle = false;
  readonly #madeMoves: () => number;

  /** `madeMoves` returns the number of statements released so far for both requests. */
  constructor(side: Side, proxy: StoreProxy, options: RequestOptions, madeMoves: () => number) {
    this.side = side;
    this.proxy = proxy;
    this.#options = options;
    this.#madeMoves = madeMoves;
    this.#stopListening = proxy.onChange(() => this.wake());
  }

  /** The held moves, in order of arrival. */
  get ready(): readonly HeldMove[] {
    return this.proxy.held.map((step) => this.#moves.get(step) ?? this.#arrive(step));
  }

  get isDone(): boolean {
    return this.respondedAt > 0 && this.blocked === 0 && this.ready.length === 0;
  }

  noteResponse(): void {
    this.respondedAt = performance.now();
    this.#follow();
    this.wake();
  }

  /**
   * Forwards the store's response to the service. Returns false if the proxy still holds another part of the same
   * command.
   */
  deliver({ step: { session }, name, arrival }: HeldMove, hasOnlyLocked: boolean): boolean {
    // Register the statements that have already arrived, because this response did not cause them.
    void this.ready;
    session.deliver();
    const next = session.held;
    if (next !== null)
      this.#moves.set(next, { ...this.#moveOf(next, this.#madeMoves()), ...(hasOnlyLocked && { unlocks: arrival }) });
    if (next?.isSplitCommit || next?.isPart) return false;
    this.#cause = { name, next: this.#madeMoves(), followers: Number(next !== null) };
    this.#isIdle = false;
    return true;
  }

  /** Waits until the request has reacted to the last store response, with its next statements or its HTTP response. */
  async settle(): Promise<void> {
    const { name } = this.#cause;
    const hasReacted = (): boolean => {
      const isHolding = this.ready.length > 0;
      return this.#cause.followers > 0 || (!isHolding && this.respondedAt > 0);
    };
    await this.#until(hasReacted, this.ready.length + this.blocked > 0 ? REACTION_MS : this.#awayMs);
    const waitMs = this.#options.habits.waitMsAfter(name);
    const dueAt = performance.now() + DUE_MS;
    if (waitMs > 0) {
      do await this.#until(() => false, waitMs);
      while (this.#isPreparing && performance.now() < Math.min(dueAt, this.#options.until));
    }
    this.#isIdle = this.ready.length === 0;
  }

  /** Waits for a statement that an earlier interleaving showed at this point. */
  async expect(isThere: () => boolean): Promise<void> {
    await this.#until(() => isThere() || this.ready.length + this.blocked + this.respondedAt > 0, this.#awayMs);
    await this.#until(isThere, DUE_MS);
  }

  wake(): void {
    this.#wake?.();
  }

  [Symbol.dispose](): void {
    this.#stopListening();
  }

  get #awayMs(): number {
    return this.#options.awayMs ?? AWAY_MS;
  }

  get #isPreparing(): boolean {
    return [...this.proxy.sessions].some(({ isPreparing }) => isPreparing);
  }

  #arrive(step: Step): HeldMove {
    const move = this.#moveOf(step, this.#isIdle ? this.#madeMoves() : this.#cause.next);
    this.#moves.set(step, move);
    this.#follow();
    return move;
  }

  #follow(): void {
    this.#cause.followers += 1;
    if (this.#cause.followers > 1) this.#options.habits.noteSeveralAfter(this.#cause.name);
  }

  #moveOf(step: Step, since: number): HeldMove {
    const { statement, session } = step;
    const access = accessOf(step, this.#options.catalogueOf(session.database));
    this.#arrivals += 1;
    return {
      ...{ step, since, access, side: this.side, name: nameOf(step), arrival: this.#arrivals },
      text: statement.namesKeys ? "" : statement.text,
      footprint: statement.namesKeys ? asOneName(access, `keys of ${session.database}`) : access,
      writes: statement.writes,
    };
  }

  async #until(isReached: () => boolean, ms: number): Promise<void> {
    if (isReached()) return;
    await new Promise<void>((resolve) => {
      // Let the sockets be read once more. Timers run first, so after a stall of this process the statement may be
      // waiting there.
      const timer = setTimeout(() => setImmediate(resolve), Math.min(ms, this.#options.until - performance.now()));
      this.#wake = () => {
        if (!isReached()) return;
        clearTimeout(timer);
        resolve();
      };
    });
    this.#wake = null;
  }
}
