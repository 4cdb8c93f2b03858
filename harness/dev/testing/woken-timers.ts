/** Starts a program with Idemproof's preloaded hook, and uses the hook to fire the program's timers early. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { LineHook } from "../../service/hooks/line-hook.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startHooked } from "./hooked-program.ts";

/**
 * Fires each timed job three times, checks the output, and returns the names of the jobs. `letters` has one letter for
 * each job, in alphabetical order. Each run of a job must print its letter on a separate line.
 */
export async function expectWokenThrice(directory: string, command: string, letters: string): Promise<string[]> {
  const log = join(directory, "log");
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  await startHooked(reaper, directory, command, { worker: "clock" });
  await expect.poll(() => hook.timers.list(), { timeout: 20_000 }).toHaveLength(letters.length);
  const timers = await hook.timers.list();
  const names = timers.map(({ name }) => name);
  // Suspend the timers, so that a job runs only when this test fires it.
  hook.timers.hold(names);
  for (const timer of [...timers, ...timers, ...timers]) await hook.timers.wake(timer, AbortSignal.timeout(20_000));
  const printed = () => readFileSync(log, "utf8").match(/\b[a-z]$/gm) ?? [];
  await expect.poll(() => printed().sort().join("")).toBe(letters.replace(/./g, "$&$&$&"));
  return names.sort();
}
