/** Shared helpers for the tests of each store's `ChangeLog`. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { ChangeLog, Commit } from "../../service/stores/changes/change-log.ts";

/** The pause around a write. The time bounds of its commit must be tighter than this, even on a busy machine. */
const PAUSE_MS = 300;

export async function commitsIn(log: ChangeLog): Promise<readonly Commit[]> {
  const found: Commit[] = [];
  for await (const commits of log.read()) found.push(...commits);
  return found;
}

/** Returns each change in the log as `[table name, old row, new row]`. */
export async function changesIn(log: ChangeLog): Promise<readonly unknown[]> {
  return (await commitsIn(log)).flatMap(({ changes }) => changes.map((one) => [one.table.name, one.before, one.after]));
}

/**
 * Checks the one commit that `write` makes. Its time bounds must overlap the call, and its log position must be between
 * the positions before and after the call.
 */
export async function expectBounds(log: ChangeLog, write: () => Promise<unknown>): Promise<void> {
  const before = await log.position();
  await sleep(PAUSE_MS);
  log.mark?.();
  const sentMs = Date.now();
  await write();
  const doneMs = Date.now();
  const after = await log.position();
  await sleep(PAUSE_MS);
  const commits = await commitsIn(log);
  expect(commits).toHaveLength(1);
  for (const { position, fromMs, atMs } of commits) {
    expect([before < position, position <= after]).toEqual([true, true]);
    expect(fromMs).toBeLessThanOrEqual(Math.min(doneMs, atMs));
    expect(atMs).toBeGreaterThanOrEqual(sentMs);
    expect(fromMs).toBeGreaterThan(sentMs - PAUSE_MS);
    expect(atMs).toBeLessThan(doneMs + PAUSE_MS);
  }
}
