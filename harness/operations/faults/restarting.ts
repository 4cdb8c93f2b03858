/** Ends a replica and starts it again. */
import { Failure } from "../../core/fail.ts";
import type { Controls, Variables } from "../../model/run/controls.ts";

export interface Restarting {
  readonly stop: (replica: number) => Promise<void>;
  /** Restarts the replica with the additional environment variables in `env`. */
  readonly restartAs: (replica: number, env?: Variables) => Promise<void>;
}

export function restarting({ stop, restart }: Controls): Restarting {
  if (stop === undefined || restart === undefined) {
    throw new Failure("usage", "only a service that Idemproof starts can be restarted");
  }
  return {
    stop,
    restartAs: async (replica, env) => {
      await stop(replica);
      await restart(replica, env);
    },
  };
}
