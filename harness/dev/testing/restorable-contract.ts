/** The shared test suite for each `RestorableStore` implementation that holds its own data. */
import { expect, test } from "vitest";
import type { RestorableStore, Row, StoreState } from "../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../model/run/table-state.ts";

/** The test data of each store must contain a timestamp on this day. */
export const DAY = "2031-05-06";
const LATER_DAY = "2032-07-08";

/** The store under test. All functions access it as the service would, through a connection that stays open. */
export interface Subject {
  readonly store: RestorableStore;
  /** Adds, changes, and removes data, the same way each time. */
  change(): Promise<unknown>;
  /** Returns an exact dump of all data. */
  dump(): Promise<unknown>;
  /** The names of the tables that `change()` modifies. */
  readonly changed: readonly string[];
  /** Consumes and returns the next auto-increment id. */
  nextId?(): Promise<number>;
  /** Leaves a write uncommitted, and returns a function that rolls it back. */
  lock?(): Promise<() => Promise<unknown>>;
}

export function opened(store: RestorableStore | string): RestorableStore {
  if (typeof store === "string") throw new Error(store);
  return store;
}

export function withCells(state: StoreState, edit: (text: string, column: string) => string): StoreState {
  const edited = (row: Row): Row =>
    Object.fromEntries(Object.entries(row).map(([name, text]) => [name, text && edit(text, name)]));
  return {
    ...state,
    tables: new Map([...state.tables].map(([name, one]) => [name, tableOf(rowsOf(one).map(edited), one.key, one)])),
  };
}

export function testRestoring(subjectOf: () => Subject, { isSql = false } = {}): void {
  const proves = (name: string, work: (subject: Subject, first: StoreState) => Promise<void>): void =>
    test(name, async () => {
      const subject = subjectOf();
      const first = await subject.store.read();
      await work(subject, first).finally(() => subject.store.write(first));
    });

  proves("only a table that has changed is another object", async ({ store, change, changed }, first) => {
    await change();
    const { tables } = await store.read();
    const names = [...new Set([...first.tables.keys(), ...tables.keys()])];
    expect(names.filter((name) => tables.get(name) !== first.tables.get(name)).sort()).toEqual(changed.toSorted());
  });

  proves("a state comes back exactly, backwards and forwards", async ({ store, change, dump }, first) => {
    const before = await dump();
    await change();
    const [second, after] = [await store.read(), await dump()];
    expect(after).not.toEqual(before);
    for (const [state, data] of [
      [first, before],
      [second, after],
      [first, before],
    ] as const) {
      await store.write(state);
      expect(await dump()).toEqual(data);
      expect({ ...(await store.read()), hidden: null }).toEqual({ ...state, hidden: null });
    }
    await change();
    expect(await dump()).toEqual(after);
  });

  proves("the service sees the times that were moved in the rows", async ({ store, dump }, first) => {
    const before = JSON.stringify(await dump());
    expect(before).toContain(DAY);
    await store.write(withCells(first, (text) => text.replaceAll(DAY, LATER_DAY)));
    expect(JSON.stringify(await dump())).toBe(before.replaceAll(DAY, LATER_DAY));
  });

  if (!isSql) return;

  proves("a table names the columns of its unique keys", async (_, { tables }) => {
    expect(tables.get("passes")?.unique?.toSorted()).toEqual(["code", "day", "member"]);
  });

  proves("the next id follows its counter", async ({ store, nextId }, first) => {
    const usual = Number(await nextId?.());
    await store.write({ ...first, counters: new Map([...first.counters].map(([name, next]) => [name, next + 1000n])) });
    expect(await nextId?.()).toBe(usual + 1000);
    await store.write(first);
    expect(await nextId?.()).toBe(usual);
  });

  proves("an open transaction is not read, and its lock fails a restore", async ({ store, change, lock }, first) => {
    await change();
    const { tables } = await store.read();
    const rollBack = await lock?.();
    expect((await store.read()).tables).toEqual(tables);
    await expect(store.write(first).finally(rollBack)).rejects.toThrow(/lock/i);
  });
}
