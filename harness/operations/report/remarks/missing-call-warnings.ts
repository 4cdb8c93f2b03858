/** Warns about missing calls that do not fail the run. */
import { counted } from "../../../core/counted.ts";
import { grouped } from "../../../core/grouped.ts";
import type { History } from "../../../model/run/history.ts";
import { routeListLine, siteOf } from "../../../model/run/outbound.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import type { Warning } from "../../../report/reporters/questions.ts";
import { missingCalls } from "../../judge/evidence/calls/missing-calls.ts";
import { type MissingLateCall, missingLateCalls } from "../../judge/evidence/calls/missing-late-calls.ts";

type Missing = Pick<MissingLateCall, "site" | "absence">;

export function missingCallWarnings(scenarios: readonly History[]): readonly Warning[] {
  const found = scenarios.flatMap((history) =>
    [...missingLateCalls(history), ...missingCalls(history)].map((one) => ({ ...one, history })),
  );
  return [...grouped(found, ({ site, absence }) => `${absence} ${siteOf(site)}`).values()].flatMap((same) => {
    const [{ site, absence, history }] = same;
    const fact = `${counted(same.length, "operation")} succeeded without a call to ${siteOf(site)}, first in ${history.scenario.id}`;
    return warningOf({ site, absence }, fact, history);
  });
}

function warningOf({ site, absence }: Missing, fact: string, { run, scenario }: History): Warning | [] {
  const required = { when: "if a success needs it", line: routeListLine("required", site) };
  const undecided = (why: string, ...choices: Warning["choices"]): Warning => ({
    name: siteOf(site),
    harms: ["lost"],
    message: `not decided: ${fact}. ${why}`,
    choices,
  });
  switch (absence) {
    // These cases are already reported as a violation, a question, a repeat, or a note.
    case "lost":
    case "maybe-optional":
    case "met-again":
    case "store-lost":
      return [];
    case "best-effort":
      return {
        message: `${fact}. A fault had hit one of its calls, and no later try came in time`,
        choices: [required],
      };
    case "unsettled":
      return undecided("Its job may not have run yet when the run ended");
    case "may-come-back":
      if (run.comesBackMs !== undefined) return undecided("A fault may have lost its job");
      // Outside load tests, one question already covers all missing work.
      return !isUnderLoad(scenario)
        ? []
        : undecided("A fault had touched its job, which may come back after a lease or a retry delay", {
            when: "to wait for that, give its length",
            line: "work: { comesBackMs: 30000 }",
          });
  }
}
