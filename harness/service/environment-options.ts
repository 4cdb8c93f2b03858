import type { NewCalls } from "../model/target/selection.ts";
import type { RunningTarget } from "./running-target.ts";
import type { ServerOptions } from "./server-options.ts";
import type { StartedStore } from "./store.ts";

export interface EnvironmentOptions extends ServerOptions {
  /** The stores that a target file can name. */
  readonly stores: readonly StartedStore[];
  /** If true, also starts the service without its idempotency layer, as `start.baseline` describes. */
  readonly startsBaseline?: boolean;
  /**
   * If true, replicas and workers preload the hook that maps statements to source lines. The hook starts switched off.
   */
  readonly hasLineHook?: boolean;
  /** Whether the hook that is preloaded into the service also reports which functions run. `--since` needs that. */
  readonly hasCoverage?: boolean;
  /** The function calls that were added to the service's code. The preloaded hook reports when each first runs. */
  readonly newCalls?: Pick<NewCalls, "all"> | undefined;
  /** The `start.env` of earlier tries of `init`, whose migration may serve again. */
  readonly triedVariables?: readonly object[] | undefined;
  /** True if the service is started only to inspect it, and not to run trials that decide a pass or a failure. */
  readonly isFirstLook?: boolean;
  /**
   * Called twice: before `start.prepare` with empty `urls`, and before `start.seed` with the replica URLs. An error
   * aborts the start.
   */
  readonly beforeData?: (
    started: Pick<RunningTarget, "databases" | "names" | "urls"> & { readonly directory?: string },
  ) => Promise<void>;
}
