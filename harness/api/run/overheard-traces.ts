/** Writes the traces of a failed `related` group into the history. Until now they were only in memory. */

import { grouped } from "../../core/grouped.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Stages } from "../../operations/run/running-order.ts";
import { overheardTrace } from "../../operations/run/trace/overheard.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { judgeRun } from "../judge/judge-run.ts";
import { reportOf } from "../reports/run-report.ts";

export async function withOverheardTraces(judgement: Judgement, stages: Stages): Promise<Judgement> {
  const [{ journal, now, target }] = stages;
  if (judgement.result !== "fail" || !target.isRelated) return judgement;
  const leads = toldCauses(reportOf(judgement)).map(({ lead }) => lead);
  for (const [scenario, violations] of grouped(leads, (lead) => lead.scenario)) {
    const all = judgement.history.scenarios.find((one) => one.scenario.id === scenario)?.attempts ?? [];
    const objects = violations.map(({ attempts: [id] }) => {
      const marker = all.find(({ attempt }) => attempt.id === id)?.attempt.reference;
      return all.filter(({ attempt }) => attempt.reference === marker);
    });
    const [trace] = stages.flatMap((stage) => overheardTrace(stage, scenario, objects) ?? []);
    if (trace !== undefined) journal.record({ type: "trace", at: now(), scenario, trace });
  }
  await journal.written();
  return judgeRun(await readHistory(journal.path));
}
