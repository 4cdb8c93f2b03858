/**
 * Detects possible duplicates of a `--url` target without `--effects`. There, only the response shows whether a retry
 * was replayed.
 */
import { counted } from "../../core/counted.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { sameSteadyBody } from "../../model/run/response-values.ts";
import type { Target } from "../../model/target/target.ts";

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
