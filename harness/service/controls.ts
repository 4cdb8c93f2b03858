/** The actions that faults can take on a service that Idemproof has started, such as pausing or killing a replica. */

import { Failure } from "../core/fail.ts";
import type { Controls, Variables } from "../model/run/controls.ts";
import { controlsOverStores } from "./databases/store-controls.ts";
import type { Replica } from "./replicas/replica.ts";
import { isSkewed } from "./replicas/skewed-clock.ts";
import type { Servers } from "./servers.ts";
import type { Restart } from "./stores/changes/emptied-tables.ts";

/** Keeps the numbers of the paused replicas in `paused`, and adds each restart to `restarts`. */
export function controlsOver(
  replicas: readonly Replica[],
  { processor, dependencies, callFaults, databases }: Servers,
  redeployed: Variables | null,
  paused: Set<number>,
  skewed: Variables | null,
  restarts: Restart[],
): Controls {
  const at = (number: number): Replica => {
    const found = replicas[number];
    if (found === undefined) throw new Failure("usage", `there is no replica ${number}`);
    return found;
  };
  return {
    pause: (replica) => {
      paused.add(replica);
      return at(replica).process.signal("SIGSTOP");
    },
    resume: (replica) => {
      paused.delete(replica);
      return at(replica).process.signal("SIGCONT");
    },
    kill: (replica) => at(replica).kill(),
    stop: (replica) => at(replica).stop(),
    restart: async (replica, env) => {
      const fromMs = Date.now();
      await at(replica).restart(env);
      restarts.push({ fromMs, untilMs: Date.now() });
    },
    ...(redeployed === null ? {} : { redeployed }),
    ...(skewed === null
      ? {}
      : {
          skewedClock: {
            env: skewed,
            isWrong: async (replica) => {
              const shown = await at(replica).clock();
              return shown === null ? null : isSkewed(shown, new Date());
            },
          },
        }),
    ...((processor ?? dependencies) && { instruct: async (...instruction) => callFaults.instruct(...instruction) }),
    ...controlsOverStores(databases),
  };
}
