/** One pair of requests and one start: its orders, which of them were played, and what was recorded. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Completion } from "../burst/burst.ts";
import { type Order, OrderSearch } from "../gate/order-search.ts";
import { namesOfKey } from "../lab/key-names.ts";
import type { OrderFault } from "../model/run/fault.ts";
import type { OrderLimits, Side } from "../model/run/order.ts";
import { assumedLeaseMs, isToldToWait } from "../model/run/patience.ts";
import type { AttemptPlan, OrderCase } from "../model/run/scenario.ts";
import type { BuiltAttempt } from "./attempt-builder.ts";
import { type Played, playOrder, type Request, type TimedStep } from "./conductor.ts";
import { loseHolder } from "./lost-holder.ts";
import type { Stage } from "./stage.ts";
import { hasMetTimeLimit } from "./time-limits.ts";

/** Claims without a holder are made together, so that one wait for their leases is enough. */
const ORPHANS = 8;
/** How long it takes to make them, at least. */
const ORPHANS_MS = 300;
/** Making them may take this part of the time that is left. */
const ORPHANS_SHARE = 0.2;
const LEASE_MARGIN_MS = 100;
/** An interleaving with more statements counts as several, which bounds the work for a large application. */
const STATEMENTS_PER_COUNT = 30;
/** An interleaving that could not be held to its end takes seconds, and counts as this many. */
const CUT_SHORT_COUNT = 4;

export interface OrderTools {
  readonly stage: Stage;
  readonly scenario: string;
  /** Runs the `setup` of operations. No statement may be held meanwhile. */
  readonly prepare: (plans: readonly AttemptPlan[]) => Promise<void>;
  readonly build: (plan: AttemptPlan) => BuiltAttempt;
  readonly send: (built: BuiltAttempt) => Promise<Completion | undefined>;
  /** Does work that cuts connections of the target. */
  readonly whileCutting: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Records what an order did to a request, as a fault at its operation. */
  readonly recordFault: (fault: OrderFault, built: BuiltAttempt, from: number) => void;
  readonly blockersOf: (pid: number, database: string) => Promise<readonly number[]>;
  /** No statement is held after this time, on the clock of `performance.now()`. */
  readonly until: number;
}

export class OrderCasePlayer {
  readonly #case: OrderCase;
  readonly #limits: OrderLimits;
  readonly #tools: OrderTools;
  readonly #search: OrderSearch;
  /** Numbers of the operations whose first request was lost, and when their leases have expired. */
  readonly #orphans: number[] = [];
  #orphansReadyAt = 0;
  #operations = 0;
  #played = 0;
  /** How much of `limits.counts` is used. */
  #counted = 0;
  #cutShort = 0;
  #excused = 0;
  #hasHeld = false;
  /** False: no write was seen to contain the key. The service may store it in a form of its own. */
  #isKeyVisible = true;
  /** Requests that got a server error, or no answer. */
  readonly #failed = new WeakSet<BuiltAttempt>();
  #reason: string | null = null;

  constructor(orderCase: OrderCase, limits: OrderLimits, tools: OrderTools) {
    this.#case = orderCase;
    this.#limits = limits;
    this.#tools = tools;
    this.#search = new OrderSearch(orderCase.isSymmetric);
  }

  /** The switches of its next order. Null: there is none. */
  get cost(): number | null {
    const { only, switchesMax, counts } = this.#limits;
    if (this.#reason !== null || this.#counted >= (counts?.[this.#case.start] ?? Infinity)) return null;
    if (only !== undefined) return this.#played < only.times ? 0 : null;
    const switches = this.#search.switchesLeft;
    return switches > (switchesMax ?? Number.MAX_SAFE_INTEGER) ? null : switches;
  }

  get played(): number {
    return this.#played;
  }

  get isFresh(): boolean {
    return this.#case.start === "fresh";
  }

  /** How long the leases still run that its next order waits for. */
  get readyInMs(): number {
    return Math.max(0, this.#orphansReadyAt - performance.now());
  }

  /** The least time until its next order can begin. Lost requests that are not made yet have a whole lease before them. */
  get leadMs(): number {
    if (this.#case.start !== "orphaned" || this.#orphans.length > 0) return this.readyInMs;
    return ORPHANS_MS + assumedLeaseMs(this.#tools.stage.target.contract) + LEASE_MARGIN_MS;
  }

  /** Plays one order. Or, if it needs lost requests and there are none, makes some, whose leases then have to end. */
  async playNext(): Promise<void> {
    if (this.#case.start === "orphaned" && this.#orphans.length === 0) return this.#makeOrphans();
    const { only, switchesMax } = this.#limits;
    const order: Order | null =
      only === undefined ? this.#search.next(switchesMax ?? Infinity) : { prefix: only.sides, switches: 0, rank: 0 };
    const number = await this.#operation();
    if (order === null || number === null) return;
    const { stage, blockersOf, build, until } = this.#tools;
    const pair = this.#case.pair.map((plan, side) => build({ ...renamed(plan, number), replica: side }));
    const from = stage.now();
    const played = await playOrder([this.#request(pair[0], 0), this.#request(pair[1], 1)], order.prefix, {
      blockersOf,
      now: stage.now,
      signal: stage.signal,
      until,
    });
    this.#played += 1;
    this.#counted += Math.max(played.isCutShort ? CUT_SHORT_COUNT : 1, played.steps.length / STATEMENTS_PER_COUNT);
    if (played.isCutShort) this.#cutShort += 1;
    if (played.steps.length > 0) this.#hasHeld = true;
    this.#excuse(pair, played, from);
    if (only === undefined) this.#search.learn(order, played.choices);
    const sides = played.choices.map(({ chosen }) => chosen);
    // What came after the end was left to luck, so it is no order that could be shown or played again.
    this.#record(pair, played.steps, played.isCutShort ? null : { switches: switchesIn(played.choices), sides });
    await this.#askAgain(number);
  }

  /** Finishes what no order has used, and writes down how much was played. */
  async finish(): Promise<void> {
    const { stage, scenario, send } = this.#tools;
    if (this.#orphans.length > 0) await sleep(this.readyInMs, undefined, { signal: stage.signal });
    await Promise.all(this.#orphans.map((number) => send(this.#build(this.#case.pair[0], number, 1))));
    const { switchesLeft } = this.#search;
    const reason = this.#reason ?? this.#doubt();
    // A start that this target does not have leaves nothing to play.
    const left = this.#reason !== null && this.#played === 0 ? 0 : this.#search.left;
    stage.journal.record({
      type: "explored",
      at: stage.now(),
      scenario,
      endpoint: this.#case.pair[0].endpoint,
      start: this.#case.start,
      played: this.#played,
      left: this.#limits.only === undefined ? left : 0,
      switches: left === 0 ? null : switchesLeft - 1,
      ...(reason === null ? {} : { reason }),
    });
  }

  /** The client of the database may have given up on a held request, or the database itself. */
  #excuse(pair: readonly BuiltAttempt[], { isCutShort, steps }: Played, from: number): void {
    const { stage, recordFault } = this.#tools;
    const reached = pair.filter((built, side) => {
      const own = steps.filter((step) => step.side === side);
      return isCutShort || stage.running.gates[side]?.hasLostSession || hasMetTimeLimit(own, this.#failed.has(built));
    });
    for (const built of reached) recordFault("held-statement", built, from);
    if (reached.some((built) => this.#failed.has(built))) this.#excused += 1;
  }

  #doubt(): string | null {
    if (this.#cutShort > 0) return `in ${this.#cutShort} of them the requests took too long to be held to their end`;
    if (this.#excused > 0) return `in ${this.#excused} of them a time limit or a deadlock ended a request`;
    return this.#played > 0 && !this.#hasHeld ? "no statement came to the gate" : null;
  }

  #request(built: BuiltAttempt | undefined, side: Side): Request {
    const gate = this.#tools.stage.running.gates[side];
    if (built === undefined || gate === undefined) throw new Error("an order needs two replicas with a gate each");
    const { key } = built.attempt;
    const send = async (): Promise<void> => {
      const outcome = (await this.#tools.send(built))?.outcome;
      if (outcome?.kind !== "responded" || outcome.status >= 500) this.#failed.add(built);
    };
    return { gate, keyNames: key === null ? [] : namesOfKey(key), send };
  }

  /** The number of an operation that is as the case begins. */
  async #operation(): Promise<number | null> {
    if (this.#case.start === "orphaned") {
      await sleep(this.readyInMs, undefined, { signal: this.#tools.stage.signal });
      return this.#orphans.shift() ?? null;
    }
    const number = await this.#newOperation();
    if (this.#case.start === "finished") await this.#tools.send(this.#build(this.#case.pair[0], number, 0));
    return number;
  }

  async #newOperation(): Promise<number> {
    this.#operations += 1;
    await this.#tools.prepare(this.#case.pair.map((plan) => renamed(plan, this.#operations)));
    return this.#operations;
  }

  async #makeOrphans(): Promise<void> {
    const { stage, until } = this.#tools;
    const leaseMs = assumedLeaseMs(stage.target.contract);
    const { only } = this.#limits;
    const endAt = performance.now() + (until - leaseMs - performance.now()) * ORPHANS_SHARE;
    do await this.#makeOrphan();
    while (this.#reason === null && this.#orphans.length < (only?.times ?? ORPHANS) && performance.now() < endAt);
    if (this.#orphans.length > 0) this.#orphansReadyAt = performance.now() + leaseMs + LEASE_MARGIN_MS;
  }

  async #makeOrphan(): Promise<void> {
    const { stage, recordFault, whileCutting } = this.#tools;
    const built = this.#build(this.#case.pair[0], await this.#newOperation(), 0);
    const request = { ...this.#request(built, 0), ...(this.#isKeyVisible ? {} : { keyNames: [] }) };
    const from = stage.now();
    const loss = await whileCutting(() => loseHolder(request, stage.signal));
    if (loss === "lost") {
      recordFault("lost-holder", built, from);
      this.#orphans.push(this.#operations);
    } else if (loss === "finished")
      this.#reason = "a lost request leaves no claim behind: its first commit is its last";
    else if (this.#isKeyVisible) this.#isKeyVisible = false;
    else this.#reason = "no request was seen to commit a claim in an SQL database";
  }

  #build(plan: AttemptPlan, number: number, replica: number): BuiltAttempt {
    return this.#tools.build({ ...renamed(plan, number), replica });
  }

  /** A client that retries shows whether the key resolved, and with which answer. */
  async #askAgain(number: number): Promise<void> {
    const { pair, isSymmetric } = this.#case;
    const { contract } = this.#tools.stage.target;
    const isLeaseAssumed = this.#case.start === "orphaned" && contract.leaseMs === "undocumented";
    for (const [side, plan] of (isSymmetric ? pair.slice(0, 1) : pair).entries()) {
      const retry = await this.#tools.send(this.#build(plan, number, 1 - side));
      if (isLeaseAssumed && side === 0 && retry !== undefined && isToldToWait(contract, retry.outcome)) {
        this.#reason = `the claim of a lost request outlasted ${assumedLeaseMs(contract)} ms; set contract.leaseMs`;
      }
    }
  }

  #record(
    pair: readonly BuiltAttempt[],
    steps: readonly TimedStep[],
    order: { readonly switches: number; readonly sides: readonly Side[] } | null,
  ): void {
    const { stage, scenario } = this.#tools;
    for (const { side, at, statement, result, hasWaited } of steps) {
      const built = pair[side];
      if (built === undefined) continue;
      stage.journal.record({
        type: "statement",
        at,
        attemptId: built.attempt.id,
        replica: side,
        text: statement.text,
        result,
        ...(hasWaited ? { hasWaited } : {}),
      });
    }
    if (order === null) return;
    stage.journal.record({
      type: "order",
      at: stage.now(),
      scenario,
      endpoint: this.#case.pair[0].endpoint,
      start: this.#case.start,
      number: this.#played,
      ...order,
      attempts: pair.map(({ attempt }) => attempt.id),
    });
  }
}

function switchesIn(choices: readonly { readonly chosen: Side; readonly last: Side | null }[]): number {
  return choices.filter(({ chosen, last }) => last !== null && last !== chosen).length;
}

/** The same plan for an operation of its own, with a key of its own. */
function renamed(plan: AttemptPlan, number: number): AttemptPlan {
  const { operation, key, reference } = plan;
  return {
    ...plan,
    operation: `${operation}-${number}`,
    ...(typeof key === "string" ? { key: key.replace(/\$\{uuid:([^}]+)\}/g, `\${uuid:$1-${number}}`) } : {}),
    ...(reference === undefined ? {} : { reference: `${reference}-${number}` }),
  };
}
