/** Builds the report fields that list the watched tables and dependencies, and the warnings about weak evidence. */

import { unrunQuestions } from "../../../journeys/advice/unrun-questions.ts";
import { newRouteQuestions } from "../../../journeys/judge/new-routes.ts";
import { newQuestions } from "../../../model/run/base-comparison.ts";
import { plainPlaces } from "../../../model/run/plain-places.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import { isRouteGroup } from "../../../model/run/route-group.ts";
import { untestedTexts } from "../../../report/remarks/untested.ts";
import type { Report } from "../../../report/report.ts";
import type { Judgement } from "../../judge/judge.ts";
import { claimQuestions } from "../../judge/ledger/claim-questions.ts";
import { workQuestions } from "../../judge/work-questions.ts";
import { watchedCalls } from "./call-warnings.ts";
import { firstOperationOnly } from "./first-operation-only.ts";
import { leadsIn } from "./leads.ts";

export function watchedIn(judgement: Judgement): Pick<Report, "watched" | "weakEvidence"> {
  const { history } = judgement;
  const { run, watchedTables } = history;
  if (run === null) return {};
  const { tables = [], omitted = [], footprints = [], warnings: ofTables = [] } = watchedTables ?? {};
  const calls = watchedCalls(history);
  const groups = history.scenarios.flatMap(({ related = [] }) => related);
  const missed = new Set(groups.filter(isRouteGroup).flatMap(({ facts }) => facts.missedTrials ?? []));
  const all = [
    ...newRouteQuestions(history),
    ...ofTables,
    ...calls.warnings,
    ...workQuestions(history, judgement.scenarios),
    ...claimQuestions(history),
    ...(judgement.unproved ?? []),
    ...unrunQuestions(history),
  ];
  const warnings = newQuestions(all, history);
  return {
    watched: {
      tables: [...tables],
      dependencies: [...new Set([...calls.dependencies, ...groups.flatMap((one) => one.dependencies)])],
      queries: (["effects", "totals"] as const).filter((name) =>
        run.isRelated ? groups.some(({ queries }) => queries.includes(name)) : run.books[name],
      ),
      ...(run.rules && { rules: [...run.rules] }),
      omitted: [...omitted, ...calls.omitted, ...(run.groupKinds?.includes("journey") ? [] : untestedTexts(run))],
      missesWrites: watchedTables?.gaps.missesWrites ?? false,
      ...(missed.size > 0 && { missedTrials: [...missed] }),
      ...(run.isReceiver && { isReceiver: true as const }),
      ...(run.unrelated && { unrelated: [...run.unrelated] }),
      ...(run.isRelated ? { groups: groups.map(watchedGroup) } : firstOperationOnly(history)),
      ...(run.checksContract && { checksContract: true }),
      ...(run.groupKinds && { groupKinds: [...run.groupKinds] }),
      ...leadsIn(judgement),
      ...(footprints.length > 0 && { footprints: [...footprints] }),
    },
    ...(warnings.length > 0 && {
      weakEvidence: warnings.map((one) => ({ ...one, message: plainPlaces(one.message), choices: [...one.choices] })),
    }),
  };
}

function watchedGroup({ name, kind, trials, ignoredFields }: RelatedGroup) {
  return { name, trials: trials.length, hasRead: ignoredFields !== null, kind };
}
