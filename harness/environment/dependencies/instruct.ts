/** A fault names an operation, which calls either `${processor}` or a dependency. So both get the instruction. */
import type { Controls } from "../../model/run/controls.ts";
import type { Processor } from "../processor/processor.ts";
import type { Dependencies } from "./dependencies.ts";

export function instructAll(
  processor: Processor | null,
  dependencies: Dependencies | null,
): NonNullable<Controls["instruct"]> {
  return async (reference, behaviours, call) => {
    const isOfLink = behaviours.some((one) => /^(close|truncate)/.test(one.do));
    const ofProcessor = call === undefined && !isOfLink ? await processor?.instruct(reference, behaviours) : undefined;
    const ofDependency = dependencies?.faults.instruct(reference, behaviours, call);
    return async () => {
      const strikes = await Promise.all([ofProcessor?.(), ofDependency?.()]);
      return strikes.find((inject) => inject?.hasFired) ?? { hasFired: false };
    };
  };
}
