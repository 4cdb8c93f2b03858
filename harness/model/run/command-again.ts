import type { RunFacts } from "./event.ts";

type Repeated = Pick<RunFacts, "command" | "seed"> & { readonly narrowedBy?: string | undefined };

/** The command line that repeats a run with the same seed, routes, and scenarios. */
export function commandAgain({ command, seed, narrowedBy }: Repeated): string {
  return [command, "--seed", seed, narrowedBy ?? []].flat().join(" ");
}
