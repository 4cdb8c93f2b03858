/** Restarts a service with the line hook, for replays of operations that are not judged. */
import { settleAll } from "../../core/settle-all.ts";
import type { Stage } from "../stage.ts";
import type { Sent } from "./noted-texts.ts";
import { SentLines } from "./sent-lines.ts";

/** Resolves to what the service has sent since the last call. */
export type NewlySent = () => Promise<readonly Sent[]>;

/** Never throws: a failure without lines is still a failure. */
export async function withLineHook(stage: Stage, replay: (newlySent: NewlySent) => Promise<void>): Promise<void> {
  const { running, signal, secrets, state } = stage;
  if (running.hookLines === undefined || signal.aborted || state.isBroken || state.hasFailedRestart) return;
  try {
    using hook = await running.hookLines();
    hook.switchOn();
    await restartAll(stage);
    if (!hook.isLoaded) return;
    const lines = new SentLines(hook.root, secrets);
    lines.read(hook.newNotes());
    await replay(async () => lines.read(hook.newNotes()));
  } catch {
    // The service may not start with the hook.
    if (!signal.aborted) await restartAll(stage).catch(() => undefined);
  }
}

async function restartAll({ running: { urls, controls, workers } }: Stage): Promise<void> {
  await settleAll([
    ...urls.map((_, replica) => controls.kill?.(replica).then(() => controls.restart?.(replica))),
    ...(workers?.all.map(({ name }) => workers.kill(name).then(() => workers.untilBack(name))) ?? []),
  ]);
}
