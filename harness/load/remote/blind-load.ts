/**
 * Warns that a `--url` load without `--effects` may be unable to pass. The warning comes first, because the created
 * objects stay in the service whatever the verdict is.
 */
import type { Target } from "../../model/target/target.ts";
import type { LoadPlan } from "../load-plan.ts";

/** Returns undefined if no warning is needed, because the load has `--effects` or a target file. */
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
