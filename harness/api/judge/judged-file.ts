/** Reads and judges the history of a target, and reports progress. */

import { readHistory } from "../../history/read-history.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import { provedRun } from "./judge-run.ts";

export async function judgedFile(path: string, { computing }: Pick<Progress, "computing">): Promise<Judgement> {
  const history = await readHistory(path, (share) => computing?.("reading the history", share));
  return provedRun(history, (share) => computing?.("judging", share));
}
