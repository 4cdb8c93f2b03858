/** Keeps a process running, as a supervisor does in production: starts it again whenever a fault has ended it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Keeper } from "./keeper.ts";
import type { StartCommand } from "./keeper-messages.ts";

const RESTART_AFTER_MS = 250;
const RESTART_AFTER_MS_MAX = 5_000;

/** Resolves when the process has started for the first time. The pause before each restart doubles. */
export async function keepRunning(keeper: Keeper, command: StartCommand, pauseMs = RESTART_AFTER_MS): Promise<void> {
  const { exited } = await keeper.start(command);
  void exited.then(async () => {
    await sleep(pauseMs, undefined, { ref: false });
    if (keeper.isEnding) return;
    await keepRunning(keeper, command, Math.min(pauseMs * 2, RESTART_AFTER_MS_MAX)).catch(() => undefined);
  });
}
