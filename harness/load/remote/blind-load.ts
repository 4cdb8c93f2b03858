/** Says before a load without `--effects` what its verdict can be. Its objects stay at the service either way. */
import type { Target } from "../../model/target/target.ts";
import type { LoadPlan } from "../load-plan.ts";

/** Undefined: the load has a list, or a target file. */
export function blindLoadWarning(
  { remote, contract, hasEqualReplays }: Target,
  { mix, shape }: LoadPlan,
): string | undefined {
  if (!remote?.isDirect || remote.list !== undefined) return undefined;
  const mayDiffer = contract.replay.body !== "verbatim";
  const why = [
    mayDiffer && mix.duplicates + mix.retries === 0 && ", because --mix has no repeat whose response it could compare",
    mayDiffer && hasEqualReplays === false && ", because a replay differs from the first response",
    shape.mode === "search" && " once a request gets a 5xx or no response, as is usual in the overload of a search",
  ].find((one) => one !== false);
  return `warning: without --effects, this load cannot pass${why ?? " if any request gets a 5xx or no response"}. Add --effects 'GET <the list of the objects>'`;
}
