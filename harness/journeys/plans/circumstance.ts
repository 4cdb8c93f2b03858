/**
 * Tells apart the trials of one family that may show different defects, even if they do the same harm.
 *
 * For example, a request claims its key, inserts a post, stores the key's response, and reads the author. An error at
 * the third step and a kill before it leave the same half of the work, so one repair mends both. An error at the last
 * step leaves all of it. If the retry then posts again, the service has another defect.
 */
import { isGenerated } from "../../model/run/generated-plan.ts";
import { crossedIn } from "../../model/run/key-use.ts";
import { AFTER_ALL_WORK, type TrialFamily, type TrialIdentity } from "../../model/run/trial-identity.ts";
import type { HandlerFault, TrialPlan } from "../../model/run/trial-plan.ts";
import type { ObservedStep } from "./route-plans.ts";

/** The families whose trials each test another guard. */
const MIXED: readonly TrialFamily[] = ["fault", "lease", "late-repeat", "retention", "other-request"];
/** The statement, call, or route in the name of a trial. */
const POINT = / (a (write to|read of|commit of|call to)|the response to|[A-Z]+) .*/;

/** `points` are the steps of the request without a fault. Undefined if all trials of the family test the same. */
export function circumstanceOf(
  plan: TrialPlan,
  { family, name }: TrialIdentity,
  points: readonly ObservedStep[],
): string | undefined {
  const isMixed = MIXED.includes(family) || crossedIn(plan.kind, plan) !== undefined;
  if (!isMixed || isGenerated(plan)) return undefined;
  const [step] = plan.steps;
  const stopsRequest = family === "fault" && step?.do === "fail" && step.fault.form !== "disconnect";
  return (stopsRequest ? progressAt(step.fault, points) : undefined) ?? name.replace(POINT, "");
}

/** How much of its work the request has committed when the fault hits it. */
function progressAt({ id, at, isAfter = id === "reply-lost" }: HandlerFault, points: readonly ObservedStep[]) {
  const index = points.findIndex((one) =>
    (["kind", "place", "nth", "isLate"] as const).every((field) => one.at[field] === at[field]),
  );
  if (index < 0 && at.kind !== "response") return undefined;
  const passed = index < 0 ? points.filter((one) => !one.at.isLate) : points.slice(0, index + Number(isAfter));
  const [done, all] = [passed, points].map((steps) => steps.filter(({ isDurable }) => isDurable).length);
  return done === all ? AFTER_ALL_WORK : `after ${done} of ${all} commits and calls`;
}
