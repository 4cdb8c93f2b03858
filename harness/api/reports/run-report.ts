/** Makes the finished report from a judgement. */

import { withAskedRepeats } from "../../journeys/advice/asked-repeats.ts";
import type { Check } from "../../model/judging/check.ts";
import { foundIn } from "../../model/judging/found.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { ScenarioFacts } from "../../model/run/history.ts";
import { together } from "../../model/run/reconciliation.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import type { SkipKind } from "../../model/run/skip-kind.ts";
import { joinedSelection } from "../../model/target/selection.ts";
import { UNTESTED_ORDER } from "../../operations/judge/applicable.ts";
import { unfollowedReasons } from "../../operations/judge/evidence/effects/jobs.ts";
import { agedClaimNotes, endingClaimsText } from "../../operations/judge/evidence/keys/claim-words.ts";
import { goneRowNotes } from "../../operations/judge/owner-rule-reasons.ts";
import { reportedLimits } from "../../operations/report/failures/causes.ts";
import { searchIn } from "../../operations/report/fuzz/make-sequence-report.ts";
import { excusedIn } from "../../operations/report/remarks/excused-counts.ts";
import { watchedIn } from "../../operations/report/remarks/make-watched.ts";
import type { KnownFile } from "../../report/known-file.ts";
import { routesToday, withRenames } from "../../report/known-renames.ts";
import { isKnownIn } from "../../report/known-routes.ts";
import { besideOpenCells, summaryOf } from "../../report/make-summary.ts";
import { shardNote } from "../../report/parts/shard-report.ts";
import { raceOf } from "../../report/race.ts";
import { withFewQuestions } from "../../report/remarks/few-questions.ts";
import { REPORT_FORMAT, type Report, type ReportedViolation } from "../../report/report.ts";
import { reportedInterleavings } from "../../report/reported-interleaving.ts";
import { objectsIn } from "../../report/reported-objects.ts";
import { fewNames } from "../../report/reporters/few-names.ts";
import { routesIn } from "../../report/route-table.ts";
import { allFindings, allQuestions, allRows } from "./engine-results.ts";
import { crashesIn } from "./reported-crashes.ts";
import { withScripts } from "./with-scripts.ts";

/** `known` is used only to keep known and new failures in separate causes. */
export function reportOf(judgement: Judgement, known?: readonly KnownFile[]): Report {
  return withScripts(makeReport(judgement, known), judgement);
}

function makeReport(judgement: Judgement, known?: readonly KnownFile[]): Report {
  const report = withoutSummary(judgement, known);
  const [abandoned] = judgement.scenarios.flatMap((scenario) => scenario.abandoned);
  const endingClaims = endingClaimsText(judgement.history.scenarios);
  const blindSpot = judgement.history.watchedTables?.blindSpots[0];
  const { weakEvidence, watched } = report;
  const summed = {
    ...report,
    ...(weakEvidence && { weakEvidence: withFewQuestions(withAskedRepeats(judgement.history, weakEvidence), watched) }),
    summary: summaryOf(report, {
      found: foundIn(judgement),
      abandoned,
      endingClaims,
      blindSpot,
      unknownJob: judgement.scenarios.flatMap(({ result, history }) =>
        result === "skip" ? [] : unfollowedReasons(history),
      )[0],
      proof: judgement.proof,
    }),
  };
  const isOfLoad = judgement.history.scenarios.some(({ scenario }) => isUnderLoad(scenario));
  const whole = besideOpenCells({
    ...summed,
    ...(!isOfLoad && routesIn(allRows(judgement, summed), judgement.history)),
  });
  const files = known && withRenames(known, routesToday(whole)).files;
  return files === known ? { ...whole, ...crashesIn(judgement.history, whole) } : makeReport(judgement, files);
}

function withoutSummary(judgement: Judgement, known: readonly KnownFile[] | undefined): Report {
  const { history } = judgement;
  const { run } = history;
  const checks = judgement.scenarios.flatMap((scenario) => scenario.checks);
  const { against } = history;
  const isKnown = (one: ReportedViolation): boolean => isKnownIn(known ?? [], one, against?.failures);
  const { violations: listed, causes } = allFindings(judgement, (known || against) && isKnown);
  const invariants = judgement.invariants.map(
    ({ invariant, level, result: verdict, checked, reasons, violations }) => ({
      id: invariant.id,
      statement: invariant.statement,
      level,
      verdict,
      checked,
      reasons: [...reasons],
      ...(verdict === "skip" && {
        skipKind: skipKindOf(
          reasons[0],
          checks.filter((one) => one.invariant.id === invariant.id),
        ),
      }),
      violationCount: violations.length,
      violations: listed.filter((one) => one.invariant === invariant.id),
    }),
  );
  const since = joinedSelection((history.selections ?? []).map(({ selection }) => selection));
  const questions = allQuestions(judgement);
  const limits = reportedLimits(judgement);
  const orders = reportedInterleavings(history.scenarios);
  return {
    format: REPORT_FORMAT,
    verdict: judgement.result,
    reasons: [...judgement.reasons],
    ending: history.ending,
    target: run?.target ?? "unknown",
    contract: run?.contract.id ?? "unknown",
    seed: run?.seed ?? 0,
    version: run?.version ?? "unknown",
    startedAt: run?.startedAt ?? "",
    durationMs: history.durationMs,
    attempts: history.attempts,
    books: { effects: false, records: false, downstream: false, ...run?.books },
    ...watchedIn(judgement),
    ...(questions.length > 0 && { weakEvidence: [...questions] }),
    ...(judgement.proof?.length && { proof: [...judgement.proof] }),
    notes: [
      ...(run?.shard ? [shardNote(run.shard)] : []),
      ...(run?.notes ?? []),
      ...history.notes,
      ...agedClaimNotes(history.scenarios),
      ...goneRowNotes(judgement.scenarios),
      ...history.damage,
      ...abandonedNote(judgement),
      ...new Set(judgement.scenarios.flatMap(({ notes }) => notes)),
    ],
    command: run?.command ?? "",
    ...(run?.explores && { explores: true }),
    ...(run?.narrowedBy && { narrowedBy: run.narrowedBy }),
    recipe: run?.recipe ?? null,
    reconciliation: reconciledIn(judgement),
    ...excusedIn(judgement),
    race: raceOf(history.scenarios.flatMap(({ receipts }) => receipts)),
    scenarios: judgement.scenarios.map(
      ({ history: { scenario, attemptCount }, result: verdict, reasons, excuse, checks: own }) => ({
        id: scenario.id,
        title: scenario.title,
        requirement: scenario.requirement,
        verdict,
        // If a scenario passed without its main check, the report gives the reason (`excuse`).
        reasons: verdict === "pass" && excuse !== null ? [excuse] : [...reasons],
        ...(verdict === "skip" && {
          skipKind: scenario.skipKind ?? (reasons[0] === UNTESTED_ORDER ? "no-related" : skipKindOf(reasons[0], own)),
        }),
        ...(verdict === "fail" && scenario.isCutShort && scenario.skipKind && { skipKind: scenario.skipKind }),
        ...(verdict === "pass" && excuse !== null && { skipKind: skipKindOf(excuse, own) }),
        attempts: attemptCount,
        failed: own.flatMap((finding) => (finding.verdict.result === "fail" ? [finding.invariant.id] : [])),
        ...durationOf(scenario),
        ...(scenario.repeats && { repeats: scenario.repeats.map(({ remedy, reason }) => ({ remedy, reason })) }),
      }),
    ),
    ...(history.spending && { spent: history.spending }),
    ...objectsIn(routeGroupsIn(history.scenarios)),
    ...(history.routeList && { routeList: history.routeList }),
    ...searchIn(judgement),
    ...(since && { since }),
    ...(history.against && { against: history.against }),
    ...(run?.resume && isUnfinished(history) && { resume: run.resume }),
    ...(run?.shard && { shard: run.shard }),
    ...(causes.length > 0 && { causes }),
    ...(history.code?.length && { code: [...history.code] }),
    ...(orders.length > 0 && { orders }),
    ...(limits.length > 0 && { limits: [...limits] }),
    invariants,
  };
}

/** The scenario's duration, excluding the waits between its tries. */
function durationOf({ startedAt, finishedAt, repeats = [] }: ScenarioFacts): { readonly durationMs?: number } {
  if (startedAt === null || finishedAt === null) return {};
  const waited = repeats.reduce((sum, { after, at }) => sum + at - after, 0);
  return { durationMs: (finishedAt - startedAt - waited) / 1000 };
}

/** Returns the kind of the skipped check that has this reason. */
function skipKindOf(reason: string | undefined, checks: readonly Check[]): SkipKind {
  const skips = checks.flatMap(({ verdict }) => (verdict.result === "skip" ? verdict : []));
  return skips.find((one) => one.reason === reason)?.kind ?? "other";
}

/** The most unresolved keys to list in a report. The rest are only counted. */
const UNRESOLVED_LISTED_MAX = 100;

function reconciledIn({ scenarios }: Judgement): Report["reconciliation"] {
  const { unresolved, ...rest } = together(scenarios.flatMap((scenario) => scenario.reconciliation ?? []));
  return { ...rest, unresolved: unresolved.slice(0, UNRESOLVED_LISTED_MAX).map((one) => ({ ...one })) };
}

/**
 * One note for the whole run about keys without a final response. Skips scenarios that were cut short, which the
 * summary already calls "not decided".
 */
function abandonedNote({ scenarios }: Judgement): readonly string[] {
  const [first, ...others] = scenarios.filter(
    ({ abandoned, history }) => abandoned.length > 0 && !history.scenario.isCutShort,
  );
  const likewise =
    others.length === 0 ? "" : ` (likewise ${fewNames(others.map(({ history }) => history.scenario.id))})`;
  return (first?.abandoned ?? []).map((text) => text + likewise);
}

function isUnfinished({ ending, scenarios }: Judgement["history"]): boolean {
  return (
    ending === "interrupted" || ending === "cut" || scenarios.some(({ scenario }) => scenario.skipKind === "no-time")
  );
}
