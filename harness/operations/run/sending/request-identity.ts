/** The values that distinguish the statements and rows of one request from all others. */

import type { OwnWrites } from "../../../model/run/controls.ts";
import type { Step } from "../../../model/run/scenario.ts";
import { distinctNamesOf, type Sender } from "../../../service/statements/request-names.ts";
import type { Stage } from "../stage.ts";
import type { AttemptBuilder } from "./attempt-builder.ts";
import { attemptsIn } from "./planned-attempts.ts";

/**
 * Collects a request's identifying values, including the results of its `setup`. Skips a result that another
 * operation's setup also returned.
 */
export function withIds({ setups }: Stage, { key, reference, endpoint }: Sender): Sender {
  const own = Object.entries(setups.valuesOf(reference) ?? {});
  const other =
    own.length === 0
      ? undefined
      : [...setups.finished].findLast((one) => one.endpoint === endpoint && one.reference !== reference);
  const ids = own.filter(([name, value]) => value !== other?.values[name]).map(([, value]) => String(value));
  return { key, reference, endpoint, ids };
}

/** Returns undefined unless the fault targets one plain operation whose writes are known. */
export function ownWritesOf(
  stage: Stage,
  builder: AttemptBuilder,
  { fault, steps }: Extract<Step, { do: "during" }>,
): OwnWrites | undefined {
  const plans = attemptsIn(steps).filter(({ operation }) => operation === (fault.at?.operation ?? operation));
  const [plan] = plans;
  if (plan === undefined) return undefined;
  const tables = stage.running.statements?.habits.get(plan.endpoint)?.tables;
  const isPlain = plans.every(
    (one) => one.operation === plan.operation && one.key === undefined && one.reference === undefined,
  );
  if (!tables || !isPlain) return undefined;
  const { uuid: key, reference } = builder.namesOf(plan.operation);
  return { ...tables, names: distinctNamesOf(withIds(stage, { key, reference, endpoint: plan.endpoint })) };
}
