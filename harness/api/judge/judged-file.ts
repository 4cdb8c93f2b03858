/** Reads and judges the history of a target, and reports progress. */

import { readHistory } from "../../history/read-history.ts";
import { withJourneyJudge } from "../../journeys/judge/journey-judge.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import type { Progress } from "../../model/run/progress.ts";
import { type Judgement, judge } from "../../operations/judge/judge.ts";
import { withProof } from "../../operations/judge/proof/proof.ts";

export async function judgedFile(
  path: string,
  invariants: readonly Invariant[],
  { computing }: Pick<Progress, "computing">,
): Promise<Judgement> {
  const history = withJourneyJudge(await readHistory(path, (share) => computing?.("reading the history", share)));
  return withProof(
    history,
    judge(history, invariants, (share) => computing?.("judging", share)),
  );
}
