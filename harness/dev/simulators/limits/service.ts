/** A service whose handlers are plain functions on tables in memory. */

import type { ObservedStep } from "../../../journeys/plans/route-plans.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../journeys/play/state/checkpoint.ts";
import type { Row, TableState } from "../../../model/run/store-state.ts";
import { rowsOf, tableOf, withRows } from "../../../model/run/table-state.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";

type Cells = Readonly<Record<string, string | number>>;
export type Seed = Readonly<Record<string, readonly Cells[]>>;

export interface Endpoint {
  /** The handler's statements. Each ends with its table, as in `select sum(amount) from bills, insert bills`. */
  readonly sql: string;
  /**
   * Handles a request. `id` is the number in its path. Returns the body of a successful response, or an error status.
   */
  handle(store: Store, input: { id: number; amount: number; name: string }): object | number;
}

const EMPTY = tableOf([], ["id"], undefined, {});

export class Store {
  now = checkpointOf(new Map());

  constructor(seed: Seed) {
    for (const [place, rows] of Object.entries(seed)) for (const row of rows) this.insert(place, row);
  }

  rows(place: string): readonly Row[] {
    return rowsOf(this.#table(place));
  }

  /** Reads a number from the row with this `id`. `site` names the table and the column, such as `wallets.balance`. */
  get(site: string, id = 1): number {
    const [place = "", column = ""] = site.split(".");
    return Number(this.#table(place).rows.get(String(id))?.[column]);
  }

  add(site: string, amount: number, id = 1) {
    const [place = "", column = ""] = site.split(".");
    const old = this.#table(place).rows.get(String(id)) ?? {};
    this.#write(place, [old], { ...old, [column]: String(this.get(site, id) + amount) });
    return {};
  }

  /** Sets the given `cells` in a row, or deletes the row if `cells` is absent. */
  replace(place: string, id: number, cells?: Row) {
    const old = this.#table(place).rows.get(String(id)) ?? {};
    this.#write(place, [old], ...(cells ? [{ ...old, ...cells }] : []));
    return {};
  }

  insert(place: string, cells: Cells = {}) {
    const id = this.#table(place).rows.size + 1;
    this.#write(
      place,
      [],
      Object.fromEntries(Object.entries({ id, ...cells }).map(([name, cell]) => [name, `${cell}`])),
    );
    return { id };
  }

  #table(place: string): TableState {
    return tablesIn(this.now).get(place) ?? EMPTY;
  }

  #write(place: string, removed: readonly Row[], ...added: Row[]): void {
    this.now = checkpointOf(new Map(tablesIn(this.now)).set(place, withRows(this.#table(place), removed, added)));
  }
}

function checkpointOf(tables: ReadonlyMap<string, TableState>): Checkpoint {
  return { atMs: 1.8e12, states: [{ tables, counters: new Map() }] };
}

export function changesBetween(from: Checkpoint, to: Checkpoint) {
  return changedRows(from, to).map(({ place, id, before, after = {} }) => ({
    kind: before ? "update" : "insert",
    place,
    row: id,
    cells: Object.fromEntries(Object.entries(after).filter(([column, cell]) => cell !== before?.[column])),
    was: before,
  }));
}

export function stepsOf(sql: string): readonly ObservedStep[] {
  if (sql === "") return [];
  const texts = sql.split(", ");
  const names = texts.filter((text) => text !== "job");
  const { points } = sketchedHandler(texts.map((text) => text.replace(/ .* /, " ")).join(", "));
  return points.map((one, at) => ({ ...one, at: { ...one.at, statement: { name: names[at] ?? "", nth: 1 } } }));
}

/** Builds an endpoint that subtracts the amount from a balance. `max` is the largest amount that it accepts. */
export function payment({ refusal = 402, max = Infinity } = {}): Endpoint {
  return {
    sql: "select wallets, update wallets, commit wallets",
    handle: (store, { amount }) => {
      if (amount > max) return 422;
      return store.get("wallets.balance") < amount ? refusal : store.add("wallets.balance", -amount);
    },
  };
}
