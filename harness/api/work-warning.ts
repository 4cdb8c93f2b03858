/** Only `run` places faults in the work after a response. The other commands say so. */
import { warn } from "../core/warning.ts";
import type { Target } from "../model/target/target.ts";
import { speaksOfWork } from "../model/target/target-work.ts";

export function warnOfUnfaultedWork({ file }: Target, command: string): void {
  if (speaksOfWork(file))
    warn(`\`${command}\` counts what jobs do, but injects no fault into their steps: \`idemproof run\` does`);
}
