/**
 * Uses a request's database statements as failpoints, for a service that has none. The store proxy holds the statement
 * or its response while the fault is injected.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Controls } from "../../model/run/controls.ts";
import type { Directive } from "../../model/run/injection.ts";
import { namesOfKey } from "../../model/target/key-forms.ts";
import type { Condition } from "../../model/target/operation.ts";
import { deferred } from "../deferred.ts";
import type { Injection, Placed } from "../failpoints.ts";
import { type HeldSession, mentions } from "../store-proxy/held-session.ts";
import type { Moment, Moments, SeenStatement } from "../store-proxy/moments.ts";
import { type Decision, type Passing, type Position, StatementWatch } from "../store-proxy/statement-watch.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import type { Habits, Sighting } from "./own-statements.ts";
import { RefusalLimit } from "./refusal-limit.ts";
import { ownerIn, RequestNames, type Sender } from "./request-names.ts";
import { SlowStatements } from "./slow-statements.ts";
import { StatementStrike } from "./statement-strike.ts";

/** How long a failed request may try to undo its work. */
const UNDOING_MS = 200;

/** How long to wait for a request's next statement, when that statement must be refused. */
const NEXT_MS = 1_000;

const LOOK_EVERY_MS = 20;

interface Armed extends Placed {
  readonly strike: Injection;
  /** An alternative statement at which the fault also fires. */
  readonly detour: Moment | undefined;
  /** For each injection point, how many matching statements the request has sent so far. */
  readonly passes: Map<Moment, number>;
  /** Resolves when the fault is healed, which releases a hanging statement. */
  readonly healed: Promise<void>;
}

export class StatementFailpoints {
  /** What each endpoint's requests were seen to read and write. */
  readonly habits = new Map<string, Habits>();
  /** For each endpoint, the tables that the target file's queries read to count its effects. */
  readonly effectTables = new Map<string, readonly string[]>();
  /**
   * The idempotency keys of requests whose database connection a fault has cut. The runner removes a key when it
   * records the cut.
   */
  readonly cutKeys = new Set<string>();
  readonly #watch: StatementWatch;
  readonly #moments = new Map<string, Moments>();
  /** Endpoints that have no failpoints of their own. */
  readonly #bare = new Set<string>();
  readonly #names = new RequestNames();
  readonly #armed = new Set<Armed>();
  readonly #followers = new Set<{ readonly key: string; readonly hear: (seen: SeenStatement) => void }>();
  /** How long a slow request takes, or null if requests are not slowed. */
  #slowMs: number | null = null;
  /** The requests that must be slowed down or made to fail, by idempotency key or marker. */
  readonly #conditions = new Map<
    string,
    { readonly condition: Condition; readonly requests: number; readonly refusals: RefusalLimit }
  >();
  readonly slow: SlowStatements;
  /** Requests whose next statements are refused, and until when. */
  readonly #failing = new Map<string, { readonly until: number; readonly isOnce: boolean }>();
  /** Delays and hangs that are postponed until after an autocommit. */
  readonly #afterCommit = new WeakMap<Passing, () => Promise<Decision>>();
  readonly #proxies: readonly StoreProxy[];
  #strike: StatementStrike | null = null;
  #record: ((passing: Passing) => void) | null = null;

  constructor(storeProxies: readonly StoreProxy[], paused: ReadonlySet<number> = new Set()) {
    this.#proxies = storeProxies;
    this.slow = new SlowStatements(paused);
    this.#watch = new StatementWatch(storeProxies, {
      ownerOf: (values) => this.#names.ownerOf(values),
      likelyOwnerOf: (values) => this.#names.likelyOwnerOf(values),
      decide: (passing, position) => this.#decide(passing, position),
    });
  }

  /** Sets the statement for each phase of an operation. `isBare` means that it declares no failpoints. */
  learn(endpoint: string, moments: Moments, isBare = true): void {
    this.#moments.set(endpoint, moments);
    if (isBare) this.#bare.add(endpoint);
  }

  /** Sets the duration of deliberately slow requests. */
  slowDown(ms: number): void {
    this.#slowMs = ms;
  }

  phasesOf(endpoint: string): readonly string[] {
    return this.#bare.has(endpoint) ? [...(this.#moments.get(endpoint)?.keys() ?? [])] : [];
  }

  /** Returns undefined if this phase has no statement at which a fault can fire. */
  momentOf(endpoint: string, phase: string): Moment | undefined {
    return this.#bare.has(endpoint) ? this.#moments.get(endpoint)?.get(phase) : undefined;
  }

  /** The duration of a deliberately slow request, or null if the endpoint cannot be made slow. */
  slowMsOf(endpoint: string): number | null {
    return this.workPhaseOf(endpoint) === null ? null : this.#slowMs;
  }

  /** The phase in which a request holds its key and does its work, or null if its statements show none. */
  workPhaseOf(endpoint: string): string | null {
    const moments = this.#moments.get(endpoint);
    return ["before-effect", "claimed"].find((phase) => moments?.has(phase)) ?? null;
  }

  /** Whether a request commits its claim before its effect, so that a failure does not roll the key back. */
  canFail(endpoint: string): boolean {
    return this.#moments.get(endpoint)?.get("claimed")?.isPublished ?? false;
  }

  /**
   * Call this method before a request is sent, so that its statements are recognised by its key and marker. `condition`
   * makes the request slow or fail. Call the returned function when the request has ended.
   */
  expect(sender: Sender, condition: Condition | null = null): () => void {
    const owner = ownerIn(sender);
    const forget = this.#names.expect(sender);
    this.#strike?.aimAt(owner, this.habits.get(sender.endpoint)?.places ?? []);
    if (condition === null) return forget;
    this.#count(owner, condition, 1);
    const stop = this.#watch.begin();
    const end = (): void => {
      this.#count(owner, condition, -1);
      forget();
      stop();
    };
    return () => {
      if (condition === "fails") end();
      // Keep the condition for a while, because a request must stay slow after its client has disconnected.
      else setTimeout(end, this.#slowMs ?? 0).unref();
    };
  }

  #count(owner: string, condition: Condition, change: 1 | -1): void {
    const requests = (this.#conditions.get(owner)?.requests ?? 0) + change;
    if (requests === 0) this.#conditions.delete(owner);
    else this.#conditions.set(owner, { condition, requests, refusals: new RefusalLimit(requests) });
  }

  /**
   * Records the statements seen while `send` runs, and whether each belongs to this request. `send` receives the live
   * list.
   */
  async statementsOf(
    { key, reference }: Sender,
    send: (seen: readonly Sighting[]) => Promise<unknown>,
  ): Promise<readonly Sighting[]> {
    const seen: Sighting[] = [];
    const names = key === null ? [] : namesOfKey(key);
    this.#record = (passing) => {
      const { owner, step } = passing;
      const { identity, session, faults = [] } = step;
      const ours = this.#names.ownerOf(identity) === null ? "inferred" : "named";
      const whose = owner === null ? "unknown" : owner === (key ?? reference) ? ours : "other";
      const facts = {
        database: session.database,
        login: session.login,
        faults,
        isInTransaction: session.isInTransaction,
      };
      seen.push({ ...seenAs(passing, names), whose, session, facts });
    };
    const stop = this.#watch.begin();
    try {
      await send(seen);
    } finally {
      stop();
      this.#record = null;
    }
    return seen;
  }

  /** Calls `hear` for each statement of this key while a fault is armed, until the returned function is called. */
  follow(key: string, hear: (seen: SeenStatement) => void): () => void {
    const follower = { key, hear };
    this.#followers.add(follower);
    return () => void this.#followers.delete(follower);
  }

  /** Sets up a fault at a statement, like `Failpoints.arm`. Returns a function that removes the fault. */
  arm(placed: Placed, strike: Injection, detour?: Moment): () => void {
    if (this.#bare.size === 0) return () => undefined;
    const { promise: healed, resolve: heal } = deferred();
    const armed: Armed = { ...placed, strike, detour, passes: new Map(), healed };
    this.#armed.add(armed);
    const stop = this.#watch.begin();
    return () => {
      this.#armed.delete(armed);
      heal();
      setTimeout(stop, UNDOING_MS).unref();
    };
  }

  readonly atStatement: NonNullable<Controls["atStatement"]> = (fault, number) => {
    const strike = new StatementStrike(fault, number, this.#proxies);
    this.#strike = strike;
    const stop = this.#watch.begin();
    return async () => {
      const injection = await strike.end();
      if (this.#strike === strike) this.#strike = null;
      stop();
      return injection;
    };
  };

  #decide(passing: Passing, position: Position): Promise<Decision> | null {
    const { owner } = passing;
    if (position === "before") this.#record?.(passing);
    const stillToDo = position === "after" ? this.#afterCommit.get(passing) : undefined;
    if (stillToDo !== undefined) return stillToDo();
    const struck = this.#strike?.decide(passing, position);
    if (struck) return Promise.resolve(struck);
    if (owner === null) return null;
    for (const { key, hear } of position === "before" ? this.#followers : [])
      if (key === owner) hear(seenAs(passing, namesOfKey(key)));
    // Never refuse a rollback.
    const canBeRefused = position === "before" && passing.step.statement.kind !== "rollback";
    if (canBeRefused && this.#isFailing(owner)) return Promise.resolve("refuse");
    const endpoint = this.#names.endpointOf(owner);
    for (const armed of this.#bare.has(endpoint) ? this.#armed : []) {
      const moments = armed.key === owner ? [this.momentOf(endpoint, armed.phase), armed.detour] : [];
      const moment = moments.find((one) => one !== undefined && isDue(armed, one, passing, position));
      if (moment === undefined) continue;
      this.#armed.delete(armed);
      return this.#inject(armed, moment, passing);
    }
    const condition = this.#conditions.get(owner)?.condition;
    const phase = this.workPhaseOf(endpoint);
    const atWork = phase === null ? undefined : this.#moments.get(endpoint)?.get(phase);
    const isAtWork = atWork?.position === position && atWork.name === passing.name;
    return condition === undefined || !isAtWork ? null : this.#bringAbout(condition, owner, passing, position);
  }

  async #bringAbout(condition: Condition, owner: string, passing: Passing, position: Position): Promise<Decision> {
    if (condition === "fails") {
      if (!this.#conditions.get(owner)?.refusals.take(performance.now())) return "go";
      if (position === "before") return "refuse";
      this.#failing.set(owner, { until: performance.now() + NEXT_MS, isOnce: true });
      return "go";
    }
    if (this.#slowMs !== null) await this.slow.hold(owner, passing, this.#slowMs);
    return "go";
  }

  #isFailing(owner: string): boolean {
    const failing = this.#failing.get(owner);
    if (failing === undefined) return false;
    if (failing.isOnce || failing.until < performance.now()) this.#failing.delete(owner);
    return failing.until >= performance.now();
  }

  async #inject(armed: Armed, moment: Moment, passing: Passing): Promise<Decision> {
    // Let the statement pass if the injection fails. The runner reports that error.
    const directive = await armed.strike(passing.replica, moment.words).catch((): Directive => ({ do: "go" }));
    // Move a delay or a hang to after an autocommit, because a real database commits it even if the service is frozen.
    const isCommitting = moment.position === "before" && passing.step.isSplitCommit;
    if (isCommitting && (directive.do === "delay" || directive.do === "hang")) {
      this.#afterCommit.set(passing, () => this.#follow(directive, armed, { ...moment, position: "after" }, passing));
      return "go";
    }
    return this.#follow(directive, armed, moment, passing);
  }

  async #follow(directive: Directive, { healed, key }: Armed, moment: Moment, { step }: Passing): Promise<Decision> {
    const isBefore = moment.position === "before";
    switch (directive.do) {
      case "go":
        return "go";
      case "delay":
        await sleep(directive.ms);
        return "go";
      case "throw":
        if (isBefore) return "refuse";
        // An executed statement cannot be refused. Refuse the next one, or lose the response if this was the last.
        if (moment.isLast) {
          this.cutKeys.add(key);
          return "cut";
        }
        this.#failing.set(key, { until: performance.now() + NEXT_MS, isOnce: true });
        return "go";
      case "hang":
        await hang(step.session, healed);
        // Also refuse the next statements, because a hanging process would not release its key.
        this.#failing.set(key, { until: performance.now() + UNDOING_MS, isOnce: false });
        return isBefore ? "refuse" : "go";
    }
  }
}

/**
 * Waits until the fault is healed. Ends early if other requests share the connection, because only one request should
 * hang.
 */
async function hang(session: HeldSession, healed: Promise<void>): Promise<void> {
  let isHealed = false;
  const over = healed.then(() => {
    isHealed = true;
  });
  while (!isHealed && !session.keepsOthersWaiting) await Promise.race([over, sleep(LOOK_EVERY_MS)]);
}

function isDue(armed: Armed, moment: Moment, passing: Passing, position: Position): boolean {
  if (moment.position !== position || moment.name !== passing.name) return false;
  const passes = (armed.passes.get(moment) ?? 0) + 1;
  armed.passes.set(moment, passes);
  return passes === moment.pass + armed.pass - 1;
}

function seenAs({ name, step }: Passing, keyNames: readonly string[]): SeenStatement {
  const { statement, identity, publishes, isSplitCommit } = step;
  // A standalone function call, such as one that takes a lock, does not count as a write.
  const tables = isSplitCommit ? publishes.filter((table) => table !== "*") : publishes;
  const isPublished = tables.length > 0 && statement.kind !== "rollback";
  return { name, statement, hasKey: mentions(identity, keyNames), isPublished, isSplitCommit };
}
