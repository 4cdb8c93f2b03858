/**
 * Reads the history of a run, and measures how early the run found each distinct defect. The current build of Idemproof
 * judges the history, even if another build wrote it.
 */

import { storedRun } from "../../api/stored-run.ts";
import { escaped } from "../../core/escaped.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";

export interface Moment {
  /** The seconds since the service became ready. */
  readonly seconds: number;
  /**
   * How many trial executions (plays) have started so far, in all copies of the service. This measure of progress
   * depends less on the machine's CPU load than `seconds` does.
   */
  readonly plays: number;
}

export interface FindingsOverTime {
  /**
   * The defects in the order in which they were found. A defect counts as found at the last response of the first trial
   * execution that confirmed it.
   */
  readonly findings: readonly (Moment & { readonly title: string })[];
  readonly end: Moment;
}

export async function findingsOverTime(historyPath: string): Promise<FindingsOverTime> {
  const { report, judgement } = await storedRun(historyPath);
  const attempts = judgement?.history.scenarios.flatMap((one) => [...one.attempts]) ?? [];
  const sent = attempts.toSorted((one, other) => one.invokedAt - other.invokedAt);
  const [first, last] = [sent[0], sent.at(-1)];
  if (!first || !last || !report.routes)
    throw new Error(`${historyPath} has no play of a journey: give its run more time`);
  const momentAt = (at: number): Moment => ({
    seconds: Math.round(at / 1e6),
    plays: new Set(sent.filter(({ invokedAt }) => invokedAt <= at).map(({ attempt }) => attempt.reference)).size,
  });
  const failures = toldCauses(report).filter(({ isAdvice }) => !isAdvice);
  const findings = failures.map(({ title, lead, others }) => {
    const ends = [lead, ...others]
      .filter(({ witnesses }) => witnesses.length > 0)
      .map(({ witnesses }) => Math.max(...witnesses.map((one) => one.completedAt ?? one.invokedAt)));
    return { title, ...momentAt(Math.min(last.invokedAt, ...ends)) };
  });
  return { findings: findings.sort((one, other) => one.plays - other.plays), end: momentAt(last.invokedAt) };
}

export function findingsTable({ findings, end }: FindingsOverTime): string {
  const row = (count: number, { seconds, plays }: Moment, text: string): string =>
    `${[count, seconds, plays].map((one) => String(one).padStart(8)).join("")}  ${escaped(text)}`;
  const rows = findings.map((one, at) => row(at + 1, one, one.title));
  return ["findings seconds   plays", ...rows, row(findings.length, end, "the last play")].join("\n");
}
