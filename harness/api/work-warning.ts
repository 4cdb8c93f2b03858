/** Only `run` places faults in the work after a response. The other commands say so. */
import { warn } from "../core/warning.ts";
import type { Target, TargetOperation } from "../model/target/target.ts";
import { speaksOfWork } from "../model/target/target-work.ts";

export function warnOfUnfaultedWork({ file }: Target, command: string): void {
  // The default of `success` has 202 beside these statuses, which says nothing about jobs.
  const isPlain = ({ success, pending }: TargetOperation): boolean =>
    pending === undefined && success.includes(200) && success.includes(201);
  const operations = Object.fromEntries(Object.entries(file.operations).filter(([, one]) => !isPlain(one)));
  if (speaksOfWork({ ...file, operations }))
    warn(`\`${command}\` counts what jobs do, but injects no fault into their steps: \`idemproof run\` does`);
}
