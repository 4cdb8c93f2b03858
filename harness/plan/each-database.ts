/** A fault of a server, first at each of several databases alone, and then at all of them. */
import type { FaultStep } from "../model/run/fault.ts";
import type { PlanContext, Step } from "../model/run/scenario.ts";

/** `mark`: ends the names of the operations, so that each round has its own. */
type Round = (fault: FaultStep, mark: string) => readonly Step[];

export function atEachDatabase({ canHit, isCoreOnly }: PlanContext, fault: FaultStep, round: Round): readonly Step[] {
  const able = canHit?.[fault.fault] ?? [];
  // The restart of an SQL server takes seconds. A quick run has it only in the round of all.
  const chosen = isCoreOnly ? able.filter((name) => canHit?.["store-evicts"]?.includes(name)) : able;
  const alone = (able.length > 1 ? chosen : []).flatMap((database) =>
    round({ ...fault, database }, ` at ${database}`).map(mayFindNothing),
  );
  return [...alone, ...round(fault, "")];
}

/** One of the databases may have no key that can be evicted. */
function mayFindNothing(step: Step): Step {
  return step.do === "during" && step.fault.fault === "store-evicts" ? { ...step, mayMiss: true } : step;
}
