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
  /** Whether the line hook also reports which functions run, for `--since`. */
  readonly hasCoverage?: boolean;
  /** The calls that the changes have added. The line hook reports when each one first runs. */
  readonly newCalls?: NewCalls | undefined;
  /** The `start.env` of earlier tries of `init`, whose migration may serve again. */
  readonly triedVariables?: readonly object[] | undefined;
  /** True if the service is started only to inspect it, so that no verdict depends on this environment. */
  readonly isFirstLook?: boolean;
  /**
   * Called twice: before `start.prepare` with empty `urls`, and before `start.seed` with the replica URLs. An error
   * aborts the start.
   */
  readonly beforeData?: (
    started: Pick<RunningTarget, "databases" | "names" | "urls"> & { readonly directory?: string },
  ) => Promise<void>;
}
