/** The service of a journey after the verdict, on which the run tries its scripts. Each try can start from the seed data. */

import { onceFor } from "../../../core/once-for.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { RestorableTarget } from "../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";

interface ScriptMemory {
  /** The values of each script's variables, by the reference of its trial. */
  readonly variables: Map<string, Readonly<Record<string, string>>>;
  /** The state before the test. Set only while the stores differ from it, as they do after `--bail`. */
  seed?: Checkpoint | undefined;
}

/** What scripts need, and the history must not hold. All environments of a run share its journal. */
export const scriptMemoryOf = onceFor((_: RunContext["journal"]): ScriptMemory => ({ variables: new Map() }));

export interface ScriptService extends AsyncDisposable {
  readonly sqliteFiles: readonly string[];
  /** Restores the seed data. With `restarts`, it also empties the caches and pools of the processes. */
  reset(restarts: boolean): Promise<void>;
}

export async function openScriptService(service: RunContext): Promise<ScriptService> {
  const target = await RestorableTarget.open(service);
  const seed = scriptMemoryOf(service.journal).seed ?? target.origin.first;
  return {
    sqliteFiles: await target.stores.sqliteFiles().catch(() => []),
    reset: async (restarts) => void (await target.state.restore(seed, { restarts })),
    [Symbol.asyncDispose]: () => target[Symbol.asyncDispose](),
  };
}
