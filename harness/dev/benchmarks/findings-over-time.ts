/**
 * Measures when a stored run of journeys made each distinct finding. The current build judges the history, whichever
 * build wrote it.
 */

import { storedRun } from "../../api/stored-run.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";

export interface Moment {
  /** The seconds since the service became ready. */
  readonly seconds: number;
  /** The number of plays so far, in all environments. It depends less on CPU load than the time does. */
  readonly plays: number;
}

export interface FindingsOverTime {
  /** The findings in order of time. A finding's time is the last response of the first play that confirmed it. */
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
