/**
 * Restarts a service with the line hook, which reports the source line of each statement. These replays are not judged.
 */
import { settleAll } from "../../../core/settle-all.ts";
import type { Sent } from "../../../service/trace/noted-texts.ts";
import { textsOf } from "../../../service/trace/searched-lines.ts";
import { SentLines } from "../../../service/trace/sent-lines.ts";
import type { Stage } from "../stage.ts";

/** Resolves to the statements and outgoing calls that the service has sent since this function was last called. */
export type NewlySent = () => Promise<readonly Sent[]>;

/** Never throws, because a failure must be reported even if its source lines cannot be found. */
export async function withLineHook(stage: Stage, replay: (newlySent: NewlySent) => Promise<void>): Promise<void> {
  const { running, signal, secrets, state } = stage;
  if (running.hookLines === undefined || signal.aborted || state.isBroken || state.hasFailedRestart) return;
  try {
    using hook = await running.hookLines();
    hook.switchOn();
    await restartAll(stage);
    if (!hook.isLoaded) return;
    const lines = new SentLines(hook.root, secrets, () => textsOf(stage.target));
    lines.read(hook.newNotes());
    await replay(async () => lines.read(hook.newNotes()));
  } catch {
    // The hook may prevent the service from starting, so restart it without the hook.
    if (!signal.aborted) await restartAll(stage).catch(() => undefined);
  }
}

async function restartAll({ running: { urls, controls, workers } }: Stage): Promise<void> {
  await settleAll([
    ...urls.map((_, replica) => controls.kill?.(replica).then(() => controls.restart?.(replica))),
    ...(workers?.all.map(({ name }) => workers.kill(name).then(() => workers.untilBack(name))) ?? []),
  ]);
}
