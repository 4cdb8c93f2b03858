/** Restarts a service with the line hook, for replays that are not judged. */
import { settleAll } from "../../core/settle-all.ts";
import type { Stage } from "../stage.ts";
import { type Sent, SentLines } from "./sent-lines.ts";

/** Resolves to what the service has sent since the last call. */
export type NewlySent = () => Promise<readonly Sent[]>;

/** Never throws: a failure without lines is still a failure. `restart`: restarts all processes of the service. */
export async function withLineHook(
  stage: Stage,
  replay: (newlySent: NewlySent) => Promise<void>,
  restart: () => Promise<unknown> = () => restartAll(stage),
): Promise<void> {
  const { running, signal, secrets, state } = stage;
  if (running.hookLines === undefined || signal.aborted || state.isBroken || state.hasFailedRestart) return;
  try {
    await using hook = await running.hookLines();
    await restart();
    const [lines, first] = [new SentLines(hook.root, secrets), await hook.newNotes()];
    // The service is written in another language, or its command sets the variables anew.
    if (first.length === 0) return;
    lines.read(first);
    await replay(async () => lines.read(await hook.newNotes()));
  } catch {
    // The service may not start with the hook.
    if (!signal.aborted) await restart().catch(() => undefined);
  }
}

async function restartAll({ running: { urls, controls, workers } }: Stage): Promise<void> {
  await settleAll([
    ...urls.map((_, replica) => controls.kill?.(replica).then(() => controls.restart?.(replica))),
    ...(workers?.all.map(({ name }) => workers.kill(name).then(() => workers.untilBack(name))) ?? []),
  ]);
}
