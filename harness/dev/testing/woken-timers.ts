/** Starts a program with the line hook, and wakes its timers. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { LineHook } from "../../environment/lines/line-hook.ts";
import { Reaper } from "../../environment/process/reaper.ts";
import { startHooked } from "./hooked-program.ts";

/** Wakes each timed job three times, and returns the jobs' names. Each job must print one letter on a separate line. */
export async function expectWokenThrice(directory: string, command: string, letters: string): Promise<string[]> {
  const log = join(directory, "log");
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  await startHooked(reaper, directory, command, { worker: "clock" });
  await expect.poll(() => hook.timers.list(), { timeout: 20_000 }).toHaveLength(letters.length);
  const timers = await hook.timers.list();
  const names = timers.map(({ name }) => name);
  // Hold the timers, so that no job runs by itself during the test.
  hook.timers.hold(names);
  for (const timer of [...timers, ...timers, ...timers]) await hook.timers.wake(timer, AbortSignal.timeout(20_000));
  const printed = () => readFileSync(log, "utf8").match(/\b[a-z]$/gm) ?? [];
  await expect.poll(() => printed().sort().join("")).toBe(letters.replace(/./g, "$&$&$&"));
  return names.sort();
}
