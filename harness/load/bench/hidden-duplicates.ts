/** Detects possible duplicates of a target without `effects`. There, only the response shows a replay. */
import { counted } from "../../core/counted.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { sameSteadyBody } from "../../model/run/response-values.ts";
import { blindAdvice, needsEffects } from "../../model/target/responses-only.ts";
import type { Target } from "../../model/target/target.ts";

/** Returns one sentence if the bench reads no effects, unless the user chose to judge only responses. */
export function unreadEffects(target: Target): readonly string[] {
  const { file, remote } = target;
  if (file.effects || file.totals || !needsEffects(target)) return [];
  return [`the bench read no effect: ${blindAdvice(remote?.isDirect, "add `effects` to the target file")}`];
}

/** Returns one sentence if some replays got a different body, and otherwise none. */
export function hiddenDuplicates(history: RunHistory, target: Target): readonly string[] {
  const { file, remote } = target;
  if (!remote?.isDirect || file.effects !== undefined) return [];
  const length = repeatsIn(history, target).changed;
  const fix = remote.list ? "write ${operation} into --body" : "add --effects 'GET <the list of the objects>'";
  return length === 0
    ? []
    : [`the replays of ${counted(length, "key")} got another body than at first, so they may have run again: ${fix}`];
}

/** Whether most repeats have run again, as they do in a service without keys. A race affects only a few. */
export function ignoresKey({ history, invariants }: Judgement, target: Target): boolean {
  const { all, changed } = repeatsIn(history, target);
  const twice = invariants.find(({ invariant }) => invariant.id === "at-most-one-effect")?.violations.length ?? 0;
  return (target.file.effects === undefined ? changed : twice) > all / 2;
}

/** Counts the operations with several successes, and those among them whose bodies differ. */
function repeatsIn({ scenarios }: RunHistory, { contract }: Target): { all: number; changed: number } {
  const repeated = scenarios
    .flatMap(({ operations }) => operations)
    .map(({ attempts }) =>
      attempts.flatMap(({ outcome }) => (outcome.kind === "responded" && outcome.status < 400 ? outcome.body : [])),
    )
    .filter(({ length }) => length > 1);
  const changed = repeated.filter(
    ([first, ...later]) => first && later.some((body) => !sameSteadyBody(body, first, contract.replay.volatile)),
  );
  return { all: repeated.length, changed: changed.length };
}
