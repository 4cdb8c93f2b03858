import type { RunningTarget } from "./running-target.ts";
import type { ServerOptions } from "./server-options.ts";
import type { StartedStore } from "./store.ts";

export interface EnvironmentOptions extends ServerOptions {
  /** The stores that a target file can name. */
  readonly stores: readonly StartedStore[];
  /** Also starts the target without its key layer, if it has `start.baseline`. */
  readonly startsBaseline?: boolean;
  /** The replicas and workers start with the dormant hook that finds lines of code. */
  readonly hasLineHook?: boolean;
  /** Called before `start.prepare` without URLs, and before `start.seed` with them. If it throws, the start ends. */
  readonly beforeData?: (
    started: Pick<RunningTarget, "databases" | "names" | "urls"> & { readonly directory?: string },
  ) => Promise<void>;
}
