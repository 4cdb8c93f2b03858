/** Judges a stored history, of a target or of a client. */

import { judgeClient } from "../clients/judge/judge-client.ts";
import { clientReportOf } from "../clients/report/make-client-report.ts";
import { Failure, messageOf } from "../core/fail.ts";
import { readAnyHistory } from "../history/read-history.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import type { Progress } from "../model/run/progress.ts";
import { withFit } from "../operations/report/with-fit.ts";
import type { Report } from "../report/report.ts";
import { provedRun } from "./judge/judge-run.ts";
import { reportOf } from "./reports/run-report.ts";

export interface StoredRun {
  readonly report: Report;
  /** Null if the run tested a client program instead of a service. */
  readonly judgement: Judgement | null;
}

/**
 * Reads and judges a history file. Skips schema validation, because the file may have millions of lines, and Idemproof
 * wrote them.
 */
export async function storedRun(path: string, { computing }: Pick<Progress, "computing"> = {}): Promise<StoredRun> {
  try {
    const stored = await readAnyHistory(path, (share) => computing?.("reading the history", share));
    if ("rounds" in stored) return { report: clientReportOf(judgeClient(stored)), judgement: null };
    const judgement = provedRun(stored, (share) => computing?.("judging", share));
    return { report: withFit(reportOf(judgement), judgement), judgement };
  } catch (error) {
    if (error instanceof Failure) throw error;
    const advice =
      "Expected a history.ndjson as a run wrote it. If you did not edit the file, please report this as a bug";
    const message = `${path}: the history cannot be judged (${messageOf(error)}). ${advice}`;
    throw new Failure("usage", message, { cause: error });
  }
}
