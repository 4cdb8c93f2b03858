/**
 * Plays one order of the statements of two requests, one at each replica, whose gates are closed meanwhile. It releases
 * one statement at a time, so that nothing runs side by side and the same order always gives the same result.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Gate } from "../gate/gate.ts";
import type { Step } from "../gate/held-session.ts";
import { Interleaving, type Made } from "../gate/interleaving.ts";
import type { Choice } from "../gate/order-search.ts";
import { sessionsOf } from "../lab/lock-waits.ts";
import type { Side } from "../model/run/order.ts";
import type { Micros } from "../model/target/operation.ts";

/** Statements that come after the answer are part of the order too. A request that was answered is quiet after this. */
const QUIET_MS = 4;
/** A request that sends nothing for so long is away at other work. */
const AWAY_MS = 1_500;
/** Without an answer after so long, the database is asked whether the statement waits for a lock. */
const LOCK_PAUSE_MS = 2;
const LOCK_PAUSE_MS_MAX = 50;
/** A store that cannot say who waits for whom answers at once, unless the command waits for another one. */
const UNTOLD_MS = 200;
/** Two requests that never end are cut short. */
const STEPS_MAX = 5_000;
/** Longer than this no request is held: clients of a database end a transaction by themselves, the first after 5 s. */
const HELD_MS_MAX = 4_000;

export interface Request {
  readonly gate: Gate;
  /** Under which names its key can appear in statements. */
  readonly keyNames: readonly string[];
  /** Sends the request; resolves when it has its answer, or none. */
  readonly send: () => Promise<unknown>;
}

export interface TimedStep extends Made {
  /** How long it had been held when its request was answered without it. Zero: the request waited for it. */
  readonly leftAfterMs: number;
  /** When the database had answered. */
  readonly at: Micros;
  /** From its arrival at the gate until then. */
  readonly heldMs: number;
}

export interface Played {
  readonly choices: readonly Choice[];
  readonly steps: readonly TimedStep[];
  /** The requests went on by themselves before their last statement, because the time was over. */
  readonly isCutShort: boolean;
}

export interface ConductorOptions {
  /** The database's process ids that keep this one waiting. */
  readonly blockersOf: (pid: number, database: string) => Promise<readonly number[]>;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
  /** No statement is held after this time, on the clock of `performance.now()`. */
  readonly until: number;
}

interface Player {
  readonly side: Side;
  readonly gate: Gate;
  isAnswered: boolean;
  answeredAt: number;
  /** A statement whose answer is late, with how it will end. */
  waiting: { readonly step: Step; readonly over: Promise<void>; isOver: boolean; result: string } | null;
}

export async function playOrder(
  requests: readonly [Request, Request],
  prefix: readonly Side[],
  options: ConductorOptions,
): Promise<Played> {
  const players = requests.map(
    ({ gate }, side): Player => ({ side: side as Side, gate, isAnswered: false, answeredAt: 0, waiting: null }),
  ) as [Player, Player];
  for (const { gate, keyNames } of requests) gate.close(keyNames);
  const answers: Promise<unknown>[] = [];
  const conductor = new Conductor(players, prefix, options);
  try {
    for (const [side, { send }] of requests.entries()) {
      const player = players[side as Side];
      answers.push(
        send().finally(() => {
          player.isAnswered = true;
          player.answeredAt = performance.now();
        }),
      );
      await conductor.settle(player);
    }
    await conductor.playAll();
  } finally {
    for (const { gate } of requests) gate.reopen();
  }
  await Promise.all(answers);
  return conductor.played;
}

class Conductor {
  readonly #players: readonly [Player, Player];
  readonly #prefix: readonly Side[];
  readonly #options: ConductorOptions;
  readonly #interleaving = new Interleaving();
  readonly #steps: TimedStep[] = [];
  readonly #choices: Choice[] = [];
  #last: Side | null = null;
  #isCutShort = false;
  /** Did the last step end a transaction or fail, so that another statement may have got its lock? */
  #mayHaveWoken = false;
  readonly #until: number;

  constructor(players: readonly [Player, Player], prefix: readonly Side[], options: ConductorOptions) {
    this.#players = players;
    this.#prefix = prefix;
    this.#options = options;
    this.#until = Math.min(options.until, performance.now() + HELD_MS_MAX);
  }

  get played(): Played {
    return { choices: this.#choices, steps: this.#steps, isCutShort: this.#isCutShort };
  }

  async playAll(): Promise<void> {
    while (this.#interleaving.steps.length < STEPS_MAX && performance.now() < this.#until) {
      this.#options.signal.throwIfAborted();
      await this.#wake();
      const ready = this.#players.filter((player) => this.#heldBy(player) !== null);
      if (ready.length > 0) await this.#step(this.#choose(ready));
      else if (this.#players.every(isDone)) return;
      else await this.#idle();
    }
    this.#isCutShort = true;
  }

  /** No request can go on: they are away at other work, or wait for locks until the database ends one of them. */
  async #idle(): Promise<void> {
    // A statement can wait for another connection of its own replica, such as that of a timer that was not recognised.
    for (const { session } of this.#players.flatMap(({ gate }) => gate.held)) {
      void session.release().then(() => session.deliver());
    }
    await sleep(LOCK_PAUSE_MS);
    for (const player of this.#players) if (player.isAnswered) await this.settle(player);
  }

  /** Waits until the player holds a statement, is done, or is away. */
  async settle(player: Player): Promise<void> {
    const from = performance.now();
    while (this.#heldBy(player) === null && player.waiting === null) {
      const now = performance.now();
      if (player.isAnswered && now - player.answeredAt >= QUIET_MS) return;
      if (now - from >= AWAY_MS || now >= this.#until) return;
      await player.gate.change(player.isAnswered ? QUIET_MS : LOCK_PAUSE_MS);
    }
  }

  #heldBy({ gate, waiting }: Player): Step | null {
    return waiting === null ? (gate.held[0] ?? null) : null;
  }

  #choose(ready: readonly Player[]): Player {
    const going = ready.filter(({ side }) => !this.#interleaving.isPolling(side));
    const enabled = going.length === 0 ? ready : going;
    const [first, second] = enabled;
    if (first === undefined) throw new Error("no request can go on");
    const last = enabled.find(({ side }) => side === this.#last) ?? null;
    if (second === undefined) return first;
    const planned = this.#prefix[this.#choices.length];
    const chosen = enabled.find(({ side }) => side === planned) ?? last ?? first;
    // Without the values, which differ from order to order, since each has a key of its own.
    const standing = this.#players.map(
      (player) => this.#heldBy(player)?.statement.text ?? (isDone(player) ? "done" : "waits"),
    );
    this.#choices.push({
      chosen: chosen.side,
      last: last?.side ?? null,
      state: this.#interleaving.signature(standing),
      place: standing.join(" | "),
    });
    return chosen;
  }

  async #step(player: Player): Promise<void> {
    const step = this.#heldBy(player);
    if (step === null) return;
    this.#last = player.side;
    const waiting = { step, isOver: false, result: "", over: Promise.resolve() };
    waiting.over = step.session.release().then(({ result }) => {
      waiting.isOver = true;
      waiting.result = result;
    });
    player.waiting = waiting;
    await this.#untilOverOrBlocked(player);
    await this.#deliverIfOver(player, { hasWaited: false });
  }

  async #deliverIfOver(player: Player, { hasWaited }: Pick<Made, "hasWaited">): Promise<void> {
    const { side, waiting, answeredAt } = player;
    if (!waiting?.isOver) return;
    const { result } = waiting;
    const { session, statement, publishes, identity, heldAt } = waiting.step;
    const made: Made = { side, statement, publishes, identity, result, hasWaited };
    this.#interleaving.add(made);
    this.#mayHaveWoken = publishes.length > 0 || statement.touchesAll || result.startsWith("error");
    const times = { heldMs: performance.now() - heldAt, leftAfterMs: Math.max(0, answeredAt - heldAt) };
    this.#steps.push({ ...made, ...times, at: this.#options.now() });
    player.waiting = null;
    session.deliver();
    await this.settle(player);
  }

  /** After a step of one request the statement of the other one may have got its lock. */
  async #wake(): Promise<void> {
    for (const player of this.#players) {
      if (this.#mayHaveWoken) await this.#untilOverOrBlocked(player);
      await this.#deliverIfOver(player, { hasWaited: true });
    }
  }

  async #untilOverOrBlocked({ waiting }: Player): Promise<void> {
    if (waiting === null) return;
    const from = performance.now();
    for (let pause = LOCK_PAUSE_MS; !waiting.isOver; pause = Math.min(2 * pause, LOCK_PAUSE_MS_MAX)) {
      await Promise.race([waiting.over, sleep(pause)]);
      if (waiting.isOver || performance.now() >= this.#until) return;
      const { pid, database } = waiting.step.session;
      if (pid === null && performance.now() - from >= UNTOLD_MS) return;
      if (pid !== null && (await this.#isBlocked(pid, database, []))) return;
    }
  }

  /** Does it wait for a session that the gates hold, directly or behind others? `behind`: those that wait for it. */
  async #isBlocked(pid: number, database: string, behind: readonly number[]): Promise<boolean> {
    // The database ends a deadlock by itself.
    if (behind.includes(pid)) return false;
    const gates = this.#players.map(({ gate }) => gate);
    for (const blocker of await this.#options.blockersOf(pid, database)) {
      if (sessionsOf(gates, database, [blocker]).some(({ session }) => session.standsStill)) return true;
      if (await this.#isBlocked(blocker, database, [...behind, pid])) return true;
    }
    return false;
  }
}

function isDone({ isAnswered, gate, waiting }: Player): boolean {
  return isAnswered && waiting === null && gate.held.length === 0;
}
