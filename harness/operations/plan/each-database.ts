/** Injects a server fault into each database separately, and then into all of them together. */
import type { FaultStep } from "../../model/run/fault.ts";
import type { PlanContext, Step } from "../../model/run/scenario.ts";

/** `mark` is a suffix for operation names, so that each round has its own operations. */
type Round = (fault: FaultStep, mark: string) => readonly Step[];

export function atEachDatabase({ canHit, isCoreOnly }: PlanContext, fault: FaultStep, round: Round): readonly Step[] {
  const able = canHit?.[fault.fault] ?? [];
  // Restarting an SQL server takes seconds, so a quick run does it only in the round with all databases.
  const chosen = isCoreOnly ? able.filter((name) => canHit?.["store-evicts"]?.includes(name)) : able;
  const alone = (able.length > 1 ? chosen : []).flatMap((database) =>
    round({ ...fault, database }, ` at ${database}`).map(mayFindNothing),
  );
  return [...alone, ...round(fault, "")];
}

/** Allows an eviction to miss, because a database may have no key to evict. */
function mayFindNothing(step: Step): Step {
  return step.do === "during" && step.fault.fault === "store-evicts" ? { ...step, mayMiss: true } : step;
}
