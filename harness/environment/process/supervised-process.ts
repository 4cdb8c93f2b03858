/** Keeps a process running, as a supervisor does in production: starts it again whenever a fault has ended it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Reaper } from "./reaper.ts";
import type { StartCommand } from "./reaper-messages.ts";

const RESTART_AFTER_MS = 250;
const RESTART_AFTER_MS_MAX = 5_000;

/** Resolves when the process has started for the first time. The pause before each restart doubles. */
export async function keepRunning(reaper: Reaper, command: StartCommand, pauseMs = RESTART_AFTER_MS): Promise<void> {
  const { exited } = await reaper.start(command);
  void exited.then(async () => {
    await sleep(pauseMs, undefined, { ref: false });
    if (reaper.isEnding) return;
    await keepRunning(reaper, command, Math.min(pauseMs * 2, RESTART_AFTER_MS_MAX)).catch(() => undefined);
  });
}
