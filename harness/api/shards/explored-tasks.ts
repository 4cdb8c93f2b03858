/** Limits the scenarios of `explore` to the operations of one shard. */
import type { Scenario, Step } from "../../model/run/scenario.ts";
import type { Task } from "../../operations/run/division.ts";

/** Keeps only the scenarios that have a task. The remaining tasks share the remaining time equally. */
export function withTasks(scenarios: readonly Scenario[], tasks: readonly Task[]): readonly Scenario[] {
  return scenarios.flatMap((scenario) => {
    const own = tasks.filter((task) => task.scenario === scenario.id);
    if (own.length === 0) return [];
    const share = own.length / (tasks.length - tasks.findIndex((task) => task.scenario === scenario.id));
    const isOwn = (endpoint: string): boolean => own.some(({ operation = endpoint }) => operation === endpoint);
    const plan: Scenario["plan"] = (context) => {
      const whole = scenario.plan(context);
      const { interleavings } = context;
      if (!("length" in whole) || "skip" in interleavings || interleavings.only !== undefined) return whole;
      return whole.map((step): Step => {
        if (step.do !== "interleavings") return step;
        const cases = step.cases.filter(({ pair }) => isOwn(pair[0].endpoint));
        return { ...step, cases, limits: { ...step.limits, ms: interleavings.ms * share } };
      });
    };
    return { ...scenario, plan };
  });
}
