/** With only a URL, nothing but its response shows that a replay was one. */
import { counted } from "../core/counted.ts";
import type { RunHistory } from "../model/run/history.ts";
import { sameSteadyBody } from "../model/run/response-values.ts";
import type { Target } from "../model/target/target.ts";

/** At most one sentence. */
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
