/** Builds the report fields that list the watched tables and dependencies, and the warnings about weak evidence. */

import type { Judgement } from "../../../model/judging/judgement.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import { isRouteGroup } from "../../../model/run/route-group.ts";
import { hasBaselines, isOfJourneys } from "../../../model/run/run-kind.ts";
import { untestedTexts } from "../../../report/remarks/untested.ts";
import type { Report } from "../../../report/report.ts";
import { claimQuestions } from "../../judge/ledger/claim-questions.ts";
import { workQuestions } from "../../judge/work-questions.ts";
import { watchedCalls } from "./call-warnings.ts";
import { firstOperationOnly } from "./first-operation-only.ts";
import { leadsIn } from "./leads.ts";

export function watchedIn(judgement: Judgement): Pick<Report, "watched"> {
  const { history } = judgement;
  const { run, watchedTables } = history;
  if (run === null) return {};
  const { tables = [], omitted = [], footprints = [] } = watchedTables ?? {};
  const calls = watchedCalls(history);
  const groups = history.scenarios.flatMap(({ related = [] }) => related);
  const missed = new Set(groups.filter(isRouteGroup).flatMap(({ facts }) => facts.missedTrials ?? []));
  return {
    watched: {
      tables: [...tables],
      dependencies: [...new Set([...calls.dependencies, ...groups.flatMap((one) => one.dependencies)])],
      queries: (["effects", "totals"] as const).filter((name) =>
        hasBaselines(run) ? groups.some(({ queries }) => queries.includes(name)) : run.books[name],
      ),
      ...(run.rules && { rules: [...run.rules] }),
      omitted: [...omitted, ...calls.omitted, ...(isOfJourneys(run) ? [] : untestedTexts(run))],
      missesWrites: watchedTables?.gaps.missesWrites ?? false,
      ...(missed.size > 0 && { missedTrials: [...missed] }),
      ...(run.isReceiver && { isReceiver: true as const }),
      ...(run.unrelated && { unrelated: [...run.unrelated] }),
      ...(hasBaselines(run) ? { groups: groups.map(watchedGroup) } : firstOperationOnly(history)),
      ...(run.checksContract && { checksContract: true }),
      ...(run.groupKinds && { groupKinds: [...run.groupKinds] }),
      ...leadsIn(judgement),
      ...(footprints.length > 0 && { footprints: [...footprints] }),
    },
  };
}

export function operationQuestions({ history, scenarios }: Judgement) {
  return [
    ...(history.watchedTables?.warnings ?? []),
    ...watchedCalls(history).warnings,
    ...workQuestions(history, scenarios),
    ...claimQuestions(history),
  ];
}

function watchedGroup({ name, kind, trials, ignoredFields }: RelatedGroup) {
  return { name, trials: trials.length, hasRead: ignoredFields !== null, kind };
}
