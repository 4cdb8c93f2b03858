/** The exact cost of one request of each class. The data stores count it during single requests, before the load. */
import { setTimeout as sleep } from "node:timers/promises";
import { mainDatabases } from "../../service/stores/list.ts";
import { type Costs, type Meters, requestCosts } from "../../service/stores/request-costs.ts";
import type { Sender } from "../sender/sender.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import type { StatementLog } from "./price/statement-log.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { makeUsedKeys, sendSingle } from "./single-request.ts";
import { exactly } from "./subject.ts";

/** The number of requests measured for each class, such as first uses or replays. */
const REQUESTS = 16;
/** Fewer conflicts are sent, because each one waits for a slow request. */
const CONFLICTS = 5;
/**
 * A retry can succeed: a rate limit may admit the next requests, and a conflict that was late on a busy machine may
 * arrive in time.
 */
const TRIES = 3;
const PAUSE_MS = 1_000;
/** After this share of its duration, a slow request is sure to hold its key. */
const HOLDING_SHARE = 0.4;

export interface ExactCosts {
  readonly costs: ReadonlyMap<BenchClass, Costs>;
  /** The costs as the store proxy saw them. Absent if no request passed it. */
  readonly traced?: ReadonlyMap<BenchClass, Costs>;
  /** What was not counted, and why; null if nothing is missing. */
  readonly note: string | null;
}

export async function exactCostsOf(
  target: LoadTarget,
  operation: MeasuredOperation,
  sender: Sender,
  log: StatementLog | null,
): Promise<ExactCosts> {
  const measured = mainDatabases(target.stage.running.databases);
  const counting = measured.find(({ store }) => store.commandCounter);
  const metered = measured.find(({ store }) => store.costMeter);
  await using commands = (await counting?.store.commandCounter?.(counting.url)) ?? null;
  const roundTrips = log && metered ? () => log.roundTripsTo(metered.name) : undefined;
  const opened = (await metered?.store.costMeter?.(metered.url, roundTrips)) ?? {
    reason: "exact costs were not measured: the service does not use the database that Idemproof starts (${postgres})",
  };
  await using database = "meter" in opened ? opened.meter : null;
  const notes = "reason" in opened ? [opened.reason] : [];
  const costs = new Map<BenchClass, Costs>();
  const classes = database === null && commands === null ? [] : operation.classes.filter((one) => one !== "again");
  const measure = new ClassCosts(target, operation, sender, { database, counters: [commands] });
  for (const name of classes) {
    target.stage.signal.throwIfAborted();
    const found = await measure.of(name);
    if ("reason" in found) notes.push(found.reason);
    else costs.set(name, found.costs);
  }
  return { costs, note: notes.length === 0 ? null : notes.join("; ") };
}

class ClassCosts {
  readonly #target: LoadTarget;
  readonly #operation: MeasuredOperation;
  readonly #sender: Sender;
  readonly #meters: Meters;

  constructor(target: LoadTarget, operation: MeasuredOperation, sender: Sender, meters: Meters) {
    this.#target = target;
    this.#operation = operation;
    this.#sender = sender;
    this.#meters = meters;
  }

  /**
   * Discards the count if a request gets an unexpected response for its class, because that request has a different
   * cost.
   */
  async of(name: BenchClass): Promise<{ readonly costs: Costs } | { readonly reason: string }> {
    let strays: string[] = [];
    for (let tries = 0; tries < TRIES; tries += 1) {
      if (tries > 0) await sleep(PAUSE_MS, undefined, { signal: this.#target.stage.signal });
      strays = [];
      const costs = name === "conflict" ? await this.#ofConflict(strays) : await this.#ofPlain(name, strays);
      if (strays.length === 0) return { costs };
    }
    return {
      reason: `the costs of one ${name} request were not measured: all requests must get the expected response, and one got ${strays[0]}`,
    };
  }

  async #ofPlain(name: BenchClass, strays: string[]): Promise<Costs> {
    // Creates fresh used keys, because earlier ones may have expired. A request that is skipped would appear to cost
    // nothing.
    if (name === "replay" || name === "mismatch") await makeUsedKeys(this.#target, this.#sender);
    if (name === "first-use" || name === "baseline") await this.#target.traffic.prepare(name, exactly(REQUESTS));
    return requestCosts(this.#meters, REQUESTS, () => this.#send(name, null, strays));
  }

  /**
   * Each conflict has its own slow request that holds the key. That request starts before the count and ends after it.
   */
  async #ofConflict(strays: string[]): Promise<Costs> {
    const { traffic } = this.#target;
    let holder = "";
    let holding: Promise<unknown> = Promise.resolve();
    const before = async (): Promise<void> => {
      holder = traffic.newHolder();
      await traffic.prepareHolders([holder]);
      holding = sendAndRecord(this.#target, traffic.holder(holder), this.#sender);
      await sleep(this.#operation.slowMs * HOLDING_SHARE);
    };
    const after = async (): Promise<void> => void (await holding);
    const request = (): Promise<void> => this.#send("conflict", holder, strays);
    const counted = await requestCosts(this.#meters, CONFLICTS, request, { before, after });
    // Drops the storage costs, because the key holders wrote those rows.
    const { "row-bytes": _, "index-bytes": __, "dead-rows": ___, ...costs } = counted;
    return costs;
  }

  async #send(name: BenchClass, holder: string | null, strays: string[]): Promise<void> {
    const { stray } = await sendSingle(this.#target, name, this.#sender, holder);
    if (stray !== null) strays.push(stray);
  }
}
