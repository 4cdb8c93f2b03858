/** Adds the best fitting contract to the report of a run whose user named none. */

import type { Judgement } from "../../model/judging/judgement.ts";
import { hasDefaultContract } from "../../model/run/replay-settings.ts";
import { FIT_ATTEMPTS_MAX } from "../../model/run/tolerances.ts";
import type { Report } from "../../report/report.ts";
import type { ReportedDifference, ReportedStanding } from "../../report/reported-fit.ts";
import { contractFit, type Difference, type Standing } from "../judge/fit/contract-fit.ts";

/**
 * Leaves the report unchanged if the run is partial or its evidence is unreliable, because the next run could
 * contradict the advice.
 */
export function withFit(report: Report, judgement: Judgement): Report {
  const { run, ending, hasGaps, attempts } = judgement.history;
  if (
    run === null ||
    !(run.lacksContract || hasDefaultContract(run.recipe)) ||
    run.shard ||
    ending !== "done" ||
    hasGaps
  )
    return report;
  if (attempts > FIT_ATTEMPTS_MAX) return report;
  const { harms, anyway, own, best, ietf, neutral } = contractFit(judgement, run.contract);
  const fit = {
    harms: [...harms],
    anyway: anyway.map(reportedDifference),
    assumed: reported(own),
    best: best && reported(best),
    ietf: reported(ietf),
    neutral: reported(neutral),
  };
  return { ...report, fit };
}

function reported({ contract, result, kept, differences, overlooked }: Standing): ReportedStanding {
  return {
    contract: contract.id,
    title: contract.title,
    verdict: result,
    kept: [...kept],
    differences: differences.map(reportedDifference),
    overlooked: [...overlooked],
  };
}

function reportedDifference({ check, failsRun, violation: { expected, actual } }: Difference): ReportedDifference {
  return { check, failsRun, expected, actual };
}
