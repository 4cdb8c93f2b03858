/** Gives each cause its script, or the reason why it has none. */

import { failedTrialOf } from "../../journeys/advice/failed-trial.ts";
import { routeDrafts } from "../../journeys/advice/route-script.ts";
import { isOfTrial } from "../../journeys/judge/judge-trials.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { NoScript } from "../../model/run/script-plan.ts";
import { operationDrafts } from "../../operations/report/scripts/operation-script.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import type { ReportedScript } from "../../report/reported-script.ts";
import { idOf, type ScriptDraft } from "../../report/scripts/draft.ts";
import { scriptOf } from "../../report/scripts/script-text.ts";

const UNTRIED = {
  whyNot: "none was tried. `run` tries one for each new failure, unless --no-minimise or --against is set",
};

export function withScripts(report: Report, judgement: Judgement): Report {
  const withScript = (lead: ReportedViolation): ReportedViolation => {
    const script = offered(draftsOf(lead, report, judgement), judgement.history);
    return script ? { ...lead, script } : lead;
  };
  return {
    ...report,
    invariants: report.invariants.map((one) => ({ ...one, violations: one.violations.map(withScript) })),
  };
}

/** The drafts for the cause that this violation leads, the best first, and the reasons against further ones. */
export function draftsOf(
  lead: ReportedViolation,
  report: Report,
  { history, invariants }: Judgement,
): Iterable<ScriptDraft | NoScript> {
  const cause = report.causes?.find(({ violation }) => violation === lead.id);
  if (cause === undefined) return [];
  const histories = new Map(history.scenarios.map((one) => [one.scenario.id, one]));
  const others = report.invariants.flatMap(({ violations }) =>
    violations.filter(({ id }) => cause.consequences.includes(id)),
  );
  if (!lead.route) return operationDrafts([lead, ...others], histories);
  const [first, ...rest] = [lead, ...others].flatMap(({ id, invariant, scenario }) => {
    const { violations = [] } = invariants.find((one) => one.invariant.id === invariant) ?? {};
    const [own, found] = [histories.get(scenario), violations[Number(id.slice(invariant.length + 1)) - 1]];
    return own && found && isOfTrial(found.violation) ? failedTrialOf(own, found.violation) : [];
  });
  return first ? routeDrafts([first, ...rest]) : [];
}

/** A service that was running already gets no further requests, so its script is offered untried. */
function offered(
  drafts: Iterable<ScriptDraft | NoScript>,
  { run, scripts = [] }: RunHistory,
): ReportedScript | undefined {
  let [ofTry, ofDraft]: (NoScript | undefined)[] = [];
  for (const draft of drafts) {
    if ("whyNot" in draft) {
      ofDraft ??= draft;
      continue;
    }
    const id = idOf(draft);
    const tried = scripts.find((one) => one.id === id);
    if (run?.outlivesRun || (tried && tried.whyNot === undefined)) return scriptOf(draft);
    // The last try has the best reason, because it says if the time ran out.
    ofTry = tried?.whyNot ? { whyNot: tried.whyNot } : (ofTry ?? UNTRIED);
  }
  return ofTry ?? ofDraft;
}
