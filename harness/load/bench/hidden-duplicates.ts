/** Detects possible duplicates of a target without `effects`. There, only the response shows a replay. */
import { counted } from "../../core/counted.ts";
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
export function hiddenDuplicates({ scenarios }: RunHistory, { file, remote, contract }: Target): readonly string[] {
  if (!remote?.isDirect || file.effects !== undefined) return [];
  const { length } = scenarios
    .flatMap(({ operations }) => operations)
    .filter(({ attempts }) => {
      const [first, ...later] = attempts.flatMap(({ outcome }) =>
        outcome.kind === "responded" && outcome.status < 400 ? outcome.body : [],
      );
      return first !== undefined && later.some((body) => !sameSteadyBody(body, first, contract.replay.volatile));
    });
  const fix = remote.list ? "write ${operation} into --body" : "add --effects 'GET <the list of the objects>'";
  return length === 0
    ? []
    : [`the replays of ${counted(length, "key")} got another body than at first, so they may have run again: ${fix}`];
}
