/** Reads the sums of all stores, and counts the calls that the mocks have executed. */

import { setTimeout as sleep } from "node:timers/promises";
import QuickLRU from "quick-lru";
import { type OpenedStores, openStores } from "../../journeys/play/service/open-stores.ts";
import { guessedKeyGap } from "../../model/judging/guessed-keys.ts";
import { routeLine, siteOf } from "../../model/run/outbound.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import { PostgresGroups } from "./postgres-groups.ts";
import { addTable, growth, type KindOfColumn, type RowGroup, type Site, type Sums } from "./sums.ts";

/** The mocks keep their responses and objects for this long, so that the memory stays flat. */
const REMEMBERED_MS = 120_000;
const FORGET_EVERY_MS = 5_000;
/** This many call keys are remembered here, even after the mocks have forgotten them. */
const KEYS_MAX = 20_000;
const LOOK_MS = 100;

/**
 * Hides the mocks and the broker from checkpoints. To be restorable, they would have to keep every call and message.
 */
export function withoutMocks(stage: Stage): Stage {
  const { dependencies: _, ...running } = stage.running;
  return { ...stage, running: { ...running, processor: null, broker: null } };
}

export class SumReader implements AsyncDisposable {
  /** Every site that has appeared in a reading. */
  readonly sites = new Map<string, Site>();
  /** All tables that were read, including empty ones. */
  readonly tables = new Set<string>();
  /** The dependency routes that executed a call without an idempotency key. */
  readonly keyless = new Set<string>();
  readonly #calls = new Map<string, number>();
  readonly #refusals = new Set<string>();
  readonly #keys = new QuickLRU<string, true>({ maxSize: KEYS_MAX });
  readonly #databases: readonly (readonly [string, PostgresGroups])[];
  readonly #others: OpenedStores;
  readonly #kindOf: KindOfColumn;
  readonly #signal: AbortSignal;
  readonly #timer: NodeJS.Timeout;

  static async open(stage: Stage, kindOf: KindOfColumn): Promise<SumReader> {
    const { running } = withoutMocks(stage);
    const databases = Object.fromEntries(Object.entries(running.databases).filter((one) => !isPostgres(one)));
    const others = await openStores({ ...stage, running: { ...running, databases } }, undefined, false);
    return new SumReader(stage, others, kindOf);
  }

  private constructor(
    { running: { databases, dependencies }, signal }: Stage,
    others: OpenedStores,
    kindOf: KindOfColumn,
  ) {
    this.#kindOf = kindOf;
    this.#databases = Object.entries(databases)
      .filter(isPostgres)
      .map(([name, url]) => [name, new PostgresGroups(url, signal, kindOf)]);
    this.#others = others;
    this.#signal = signal;
    if (dependencies) dependencies.log.observer = { added() {}, refused() {}, ended: (call) => this.#count(call) };
    const forget = () => dependencies?.forgetBefore(performance.now() - REMEMBERED_MS);
    this.#timer = setInterval(forget, FORGET_EVERY_MS).unref();
  }

  /** Messages about the calls that no mock has served, or that one has dropped on a guess. */
  get refusals(): readonly string[] {
    return [...this.#refusals];
  }

  async read(): Promise<Sums> {
    this.#signal.throwIfAborted();
    const sums = new Map<string, number>();
    const add = (site: Site, amount: number): void => {
      if (!sums.has(site.name)) this.sites.set(site.name, site);
      sums.set(site.name, (sums.get(site.name) ?? 0) + amount);
    };
    const named = new Set<string>();
    const addAll = (table: string, groups: Iterable<RowGroup>): void => {
      named.add(table);
      this.tables.add(table);
      addTable(table, groups, this.#kindOf, add);
    };
    for (const [name, database] of this.#databases)
      for (const [table, groups] of await database.read())
        addAll(named.has(table) ? `${name}.${table}` : table, groups);
    for (const store of this.#others.stores)
      for (const [table, { rows }] of (await store.read()).tables)
        addAll(
          table,
          Array.from(rows.values(), (cells) => ({ cells, count: 1 })),
        );
    return new Map([...sums, ...this.#calls]);
  }

  /**
   * Polls the sums until they have not changed for `quietMs`, but at most for `withinMs`. `counts` selects the sums
   * that must be stable.
   */
  async settled(quietMs: number, withinMs: number, counts: (site: string) => boolean) {
    const from = performance.now();
    let [sums, changedAt] = [await this.read(), performance.now()];
    const isQuiet = (): boolean => performance.now() - changedAt >= quietMs;
    for (let readMs = changedAt - from; !isQuiet() && performance.now() - from < withinMs; ) {
      await sleep(Math.max(LOOK_MS, 3 * readMs));
      const [before, at] = [sums, performance.now()];
      sums = await this.read();
      readMs = performance.now() - at;
      if ([...growth(before, sums).keys()].some(counts)) changedAt = performance.now();
    }
    return { sums, isQuiet: isQuiet() };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    const all = [...this.#databases.map(([, one]) => one), ...this.#others.stores];
    await Promise.allSettled(all.map((one) => one[Symbol.asyncDispose]()));
  }

  /**
   * Counts each key once. A mock executes a call again if it has forgotten the key, or if the target file does not
   * declare it.
   */
  #count(call: SeenCall): void {
    const [name, key] = [siteOf(call), call.key ?? call.undeclaredKey];
    if (call.result === "undeclared") this.#refusals.add(`the mock refused ${name}: add \`${routeLine(call)}\``);
    if (call.isDroppedOnGuess) this.#refusals.add(guessedKeyGap(call.dependency));
    if (call.result !== "executed" || call.noun === null || (key && this.#keys.has(`${name} ${key}`))) return;
    if (key) this.#keys.set(`${name} ${key}`, true);
    else this.keyless.add(name);
    this.sites.set(name, { name, kind: "calls", place: name, dependency: call.dependency });
    this.#calls.set(name, (this.#calls.get(name) ?? 0) + 1);
  }
}

function isPostgres([, url]: readonly [string, string]): boolean {
  return url.startsWith("postgres");
}
