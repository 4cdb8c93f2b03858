/** Types that assign each fault to a test file in `operations/faults/`. A fault without a test causes a compile error. */

import type { Controls, Injection } from "../../model/run/controls.ts";
import type { DatabaseFault, FaultStep, NetworkFault } from "../../model/run/fault.ts";
import type { Injected } from "../../model/run/injection.ts";
import type { StatementFault } from "../../model/run/statement-fault.ts";
import { inject, prepare } from "../../operations/faults/list.ts";

export type StoreFault = DatabaseFault | "write-refused" | "store-evicts" | "store-restarts" | "store-fails-over";
export type ProcessFault = Exclude<FaultStep["fault"], StoreFault | StatementFault | NetworkFault>;

/** Injects a fault, runs `meanwhile`, and then removes the fault. The result reports whether the fault fired. */
export async function during(
  step: FaultStep,
  given: { readonly controls: Controls; readonly worker?: string },
  meanwhile: (injected: Injected) => unknown,
): Promise<Injection> {
  const surroundings = { ...given, replica: 0, referenceOf: (operation: string) => operation };
  const unprepare = await prepare(step, surroundings);
  const injected = await inject(step, surroundings);
  const heal = (): Promise<Injection> => injected.heal().finally(unprepare);
  try {
    await meanwhile(injected);
  } catch (error) {
    await heal();
    throw error;
  }
  return heal();
}
