/** Each call that follows the response fails in turn: before it takes effect, and after. The job then tries again. */
import type { CallPoint } from "../harness/model/run/outbound.ts";
import type { Scenario } from "../harness/model/run/scenario.ts";
import { callOutages } from "../harness/operations/plan/call-outages.ts";
import { need } from "../harness/operations/plan/need.ts";

export default {
  id: "late-calls-fail",
  title: "Each call after the response fails",
  requirement:
    "If a call of a background job fails, the job's next try repeats no other call, and moves no money twice",
  exercises: ["one-downstream-operation"],
  runsFirst: true,
  faulty: true,
  needs: [
    need(
      "a call to one of the `dependencies` after the response",
      ({ endpoints }) => endpoints.some(({ callPoints = [] }) => callPoints.some(isLate)),
      "no operation calls a dependency after its response",
      "no-late-calls",
    ),
  ],

  plan: (context) => callOutages(context, isLate),
} satisfies Scenario;

function isLate({ isAwaited }: CallPoint): boolean {
  return !isAwaited;
}
