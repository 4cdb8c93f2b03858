/** The shared tests for each `RestorableStore` that tracks its large tables with a write log. */
import { expect, test } from "vitest";
import { firstOf } from "../../model/run/layered-rows.ts";
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";

/** The store under test. Its table `big` has more than 2,000 rows, and the columns `id` and `n`. */
export interface LargeSubject {
  open(): Promise<RestorableStore>;
  /** Runs SQL as the service would, through a connection that stays open. */
  run(sql: string): Promise<unknown>;
  /** Resolves to the number of triggers that the write log has installed. */
  triggers(): Promise<number>;
}

/** Each statement of `writes` changes a table in a way that a write log could miss. */
export function testLargeTables(subjectOf: () => LargeSubject, writes: readonly string[]): void {
  test("the versions of a large table share their rows, and its triggers end with the store", async () => {
    const { open, run, triggers } = subjectOf();
    {
      await using store = await open();
      const first = await store.read();
      await run("update big set n = n + 1 where id = 1");
      const [before, after] = [first, await store.read()].map(({ tables }) => tables.get("big")?.rows ?? new Map());
      expect(after?.get("1")).not.toEqual(before?.get("1"));
      expect(after && firstOf(after) === before).toBe(true);
      expect(await triggers()).toBeGreaterThan(0);
    }
    expect(await triggers()).toBe(0);
  });

  test("each kind of write to a large table is read, restored, and made again", { timeout: 120_000 }, async () => {
    const { open, run } = subjectOf();
    await using store = await open();
    const expectStored = async (state: StoreState, sql: string): Promise<void> => {
      await using fresh = await open();
      expect(differences(state, await fresh.read()), sql).toEqual([]);
    };
    const first = await store.read();
    for (const sql of writes) {
      // Read three times, because the store uses the write log only from the third read on.
      for (const _ of [1, 2, 3]) await run("update big set n = n where id = 1").then(() => store.read());
      await run(sql);
      const second = await store.read();
      expect(differences(first, second), sql).not.toEqual([]);
      await expectStored(second, sql);
      for (const state of [first, second, first]) await store.write(state);
      expect(differences(first, await store.read()), sql).toEqual([]);
    }
    await expectStored(first, "at the end");
  });
}

/** Returns only the first few differing rows, to keep the failure message readable. */
function differences(one: StoreState, other: StoreState): readonly string[] {
  const [ours = new Set<string>(), theirs = new Set<string>()] = [one, other].map(
    ({ tables }) =>
      new Set(
        [...tables].flatMap(([name, { rows }]) => [...rows].map(([id, row]) => `${name} ${id} ${Object.values(row)}`)),
      ),
  );
  return [...[...ours].filter((row) => !theirs.has(row)), ...[...theirs].filter((row) => !ours.has(row))].slice(0, 5);
}
