/**
 * Writes the lines of code that the report will show into the history. A stored run then shows the code that ran, even
 * after its files have changed.
 */
import { firstOfEach } from "../../core/grouped.ts";
import { lineText, type SourceLine } from "../../core/source-line.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import type { Since } from "../../model/target/selection.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { sourceOf } from "../../report/reporters/failures/failure-source.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { rootOf } from "../../service/trace/searched-lines.ts";
import { excerptAt } from "../../service/trace/source-excerpts.ts";
import { reportOf } from "../reports/run-report.ts";

export function withRecordedCode(judgement: Judgement, { target, secrets, journal, now }: Stage): Judgement {
  const { history, result } = judgement;
  if (result === "pass" || history.run === null || target.file.start === undefined) return judgement;
  const report = reportOf(judgement);
  const sources = [
    // Record the code of every trial. `--known` may split a cause, and any trial may then be the one that is shown.
    ...toldCauses(report).flatMap((cause) => [sourceOf(cause), ...cause.others.map(({ route }) => route?.source)]),
    ...(report.weakEvidence ?? []).flatMap((one) => one.joins ?? one).map(({ repeat }) => repeat?.source),
    ...(report.since?.unrunWrites ?? []).map(({ file, line }) => [{ file, line }]),
    ...changedLinesOf(judgement, target.since).map((line) => [line]),
  ];
  const lines = sources.flatMap((source) => source?.[0] ?? []);
  const startedAt = Date.parse(history.run.startedAt);
  const project = { root: rootOf(target), secrets, shown: JSON.stringify(report), startedAt };
  const code = firstOfEach(lines, lineText).flatMap((line) => excerptAt(line, project) ?? []);
  if (code.length === 0 || !journal.isWritable) return judgement;
  journal.record({ type: "code", at: now(), code });
  return { ...judgement, history: { ...history, code } };
}

/** With `--against`: the changed lines in the traces of trials and of plain requests. A new failure names one of them. */
export function changedLinesOf({ history }: Judgement, since: Pick<Since, "isChanged"> | undefined): SourceLine[] {
  const groups = routeGroupsIn(history.scenarios);
  const trials: readonly ConfirmedTrial[] = groups.flatMap((group) => group.trials);
  const lines = [
    ...trials.flatMap(({ trace }) => trace?.steps ?? []),
    ...groups.flatMap(({ facts }) => facts.plainSteps ?? []),
  ].flatMap(({ source = [] }) => source);
  return firstOfEach(lines, lineText).flatMap(({ file, line }) =>
    since?.isChanged?.({ file, line }) ? { file, line } : [],
  );
}
