/** Keeps a process running, as a supervisor does in production: starts it again whenever a fault has ended it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { KeptProcess, Reaper } from "./reaper.ts";
import type { StartCommand } from "./reaper-messages.ts";

const RESTART_AFTER_MS = 250;
const RESTART_AFTER_MS_MAX = 5_000;

/** Resolves at the first start, and keeps each process in `running`. The pause before each restart doubles. */
export async function keepRunning(
  reaper: Reaper,
  command: StartCommand,
  running: Set<KeptProcess>,
  pauseMs = RESTART_AFTER_MS,
): Promise<void> {
  const started = await reaper.start(command);
  running.add(started);
  void started.exited.then(async () => {
    running.delete(started);
    await sleep(pauseMs, undefined, { ref: false });
    if (reaper.isEnding) return;
    await keepRunning(reaper, command, running, Math.min(pauseMs * 2, RESTART_AFTER_MS_MAX)).catch(() => undefined);
  });
}
