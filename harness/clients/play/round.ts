/**
 * Runs one round: starts the program, responds to its requests and records them, restarts it after a kill, and waits
 * for its exit.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DescribedClient } from "../../model/client/client.ts";
import type { ClientEvent, ClientRequest, Round, RoundEnd } from "../../model/client/client-history.ts";
import type { Micros } from "../../model/target/operation.ts";
import { exitInWords } from "../../service/process/exit-in-words.ts";
import type { KeptProcess, Reaper } from "../../service/process/reaper.ts";
import type { Addresses } from "../../service/processor/addresses.ts";
import { type KeyedRequest, keyedRequest } from "../../service/processor/keyed-request.ts";
import type { Incoming, Reaction } from "../../service/processor/processor-server.ts";
import type { Counterpart } from "./counterpart.ts";
import { type Program, startOf, toldBy } from "./program.ts";
import type { ProgramSandbox } from "./program-sandbox.ts";
import { requestRecord } from "./request-record.ts";
import { slowdown } from "./slowdown.ts";
import { type RoundLimits, Watch } from "./watch.ts";

/** How often the limits are checked. */
const LOOK_MS = 20;

/** What all rounds of a run share. */
export interface ClientStage {
  readonly client: DescribedClient;
  readonly program: Program;
  readonly reaper: Reaper;
  readonly addresses: Addresses;
  readonly sandbox: ProgramSandbox | undefined;
  /** The folder of the history. */
  readonly directory: string;
  readonly signal: AbortSignal;
  now(): Micros;
  record(event: ClientEvent): void;
}

export interface RoundPlan {
  readonly scenario: string;
  /** The number of this round within its scenario, starting at 1. */
  readonly number: number;
  readonly counterpart: Counterpart;
  readonly limits: RoundLimits;
}

export class RoundRunner {
  readonly #stage: ClientStage;
  readonly #plan: RoundPlan;
  readonly #watch: Watch;
  readonly #requests: ClientRequest[] = [];
  readonly #open = new Set<Promise<Reaction>>();
  #judged = 0;
  #life = 0;
  #lookUp: RoundEnd["lookUp"];
  #isKillDue = false;

  constructor(stage: ClientStage, plan: RoundPlan) {
    this.#stage = stage;
    this.#plan = plan;
    this.#watch = new Watch(plan.limits);
  }

  async run(): Promise<Round & { readonly end: RoundEnd }> {
    const { reaper, addresses, now, record } = this.#stage;
    const { scenario } = this.#plan;
    const startedAt = now();
    record({ type: "round", at: startedAt, scenario });
    const names = {
      ...addresses.names,
      operation: randomUUID(),
      state: await reaper.makeDirectory("idemproof-client-"),
    };
    let end = await this.#live(names);
    while (end === null) {
      this.#life += 1;
      this.#isKillDue = false;
      end = await this.#live(names);
    }
    const requests = this.#requests.toSorted((one, other) => one.arrivedAt - other.arrivedAt);
    record({ type: "round-ended", at: now(), end, requests: requests.length });
    return { scenario, startedAt, endedAt: now(), requests, end };
  }

  async receive(incoming: Incoming): Promise<Reaction> {
    if (this.#isKillDue || !this.#watch.admit()) return "none";
    const reaction = this.#response(incoming);
    this.#open.add(reaction);
    return reaction.finally(() => {
      this.#open.delete(reaction);
      this.#watch.responded();
    });
  }

  async #response(incoming: Incoming): Promise<Reaction> {
    const { client, now, record } = this.#stage;
    const { counterpart, scenario, number } = this.#plan;
    const arrivedAt = now();
    const keyed = keyedRequest(incoming, client);
    if (!counterpart.isJudged(keyed)) return this.#pass(keyed);
    this.#judged += 1;
    const id = `${scenario}#${number}.${this.#judged}`;
    const handled = await counterpart.handle(keyed);
    const request = {
      id,
      life: this.#life,
      arrivedAt,
      ...requestRecord(keyed, handled, client.contract),
      answeredAt: now(),
    };
    this.#requests.push(request);
    record({ type: "request", at: request.answeredAt, request });
    if (handled.disturbance?.startsWith("kill")) this.#isKillDue = true;
    return handled.reaction;
  }

  async #pass(request: KeyedRequest): Promise<Reaction> {
    const reaction = await this.#plan.counterpart.pass(request);
    const last = this.#requests.at(-1);
    const isUncertain = last?.hasEffect && last.answer !== "success" && last.life === this.#life;
    if (isUncertain && request.incoming.method === "GET" && typeof reaction !== "string") {
      this.#lookUp = reaction.status === 404 ? "not-found" : "found";
    }
    return reaction;
  }

  /** Runs the program once. Returns null if an injected fault killed it. */
  async #live(names: Readonly<Record<string, string>>): Promise<RoundEnd | null> {
    const { client, program, reaper, addresses, directory, sandbox } = this.#stage;
    const { scenario, number } = this.#plan;
    const log = join("logs", `${scenario}-${number}${this.#life === 0 ? "" : "-restart"}.log`);
    const command = startOf(program, client.file, names, join(directory, log));
    const process = await reaper.start(sandbox?.confine(command, names) ?? command);
    const stopped = await this.#waitFor(process);
    // Kills even after a normal exit, so that no child process sends requests into the next round.
    await process.signal("SIGKILL");
    const exit = await process.exited;
    addresses.cutConnections();
    await Promise.allSettled(this.#open);
    if (stopped !== null) return { ...stopped, told: null, log };
    if (this.#isKillDue) return null;
    const told = await toldBy(client.file, exit, process.log);
    return {
      how: "exited",
      words: `ended with ${exitInWords(exit)}`,
      told,
      log,
      slowdown: slowdown(),
      ...(this.#lookUp && { lookUp: this.#lookUp }),
    };
  }

  /**
   * Waits for the program. Returns the reason if it exceeded a limit or was interrupted. Returns null if it exited, or
   * if a fault must kill it now.
   */
  async #waitFor(process: KeptProcess): Promise<Pick<RoundEnd, "how" | "words"> | null> {
    for (;;) {
      if (this.#stage.signal.aborted) return { how: "interrupted", words: "was interrupted" };
      const exceeded = this.#watch.exceeded();
      if (exceeded !== null || process.exit !== null || this.#isKillDue) return exceeded;
      await sleep(LOOK_MS);
    }
  }
}
