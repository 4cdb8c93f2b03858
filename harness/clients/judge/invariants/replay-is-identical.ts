/**
 * For `stutter`: the proxy cannot read the database, so two different successes are its proof of a second execution.
 */
import type { ApiResponse, ClientRequest } from "../../../model/client/client-history.ts";
import { verdictOf } from "../../../model/run/invariant.ts";
import { type Contract, statusOf } from "../../../model/target/contract.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";
import { type ClientOperation, retriesOf } from "../operations.ts";

interface Pair {
  readonly requests: readonly ClientRequest[];
  readonly first: ApiResponse;
  readonly second: ApiResponse;
}

export const replayIsIdentical: ClientInvariant = {
  id: "replay-is-identical",
  level: "must",
  statement: "A repeated request gets the same response as the first one.",
  check({ run, operations }) {
    const pairs = operations.flatMap(pairsIn);
    const violations = pairs.flatMap((pair) => {
      const actual = differenceIn(pair, run.contract);
      if (actual === null) return [];
      return shownBy(pair.requests, {
        kind: "other-response",
        message: `the API got ${pair.requests[0]?.route} twice with one key, and returned two different responses`,
        expected: "the first response again",
        actual,
        ...(hasAnotherId(pair) && { harm: "twice" }),
        repair:
          "The API must claim the key before its work, and replay the stored response. `idemproof run` finds the " +
          "cause. If it promises something else, name its --contract.",
      });
    });
    const identities = pairs.map(({ first }) => (run.contract.replay.body === "verbatim" ? first.digest : first.id));
    const isBlind = pairs.every(({ first }) => first.id === undefined) && new Set(identities).size < 2;
    if (violations.length === 0 && isBlind) {
      const why =
        pairs.length === 0
          ? "the API replayed no success"
          : "the responses do not show whether a request was replayed or executed again";
      return { result: "inconclusive", reason: `${why}. \`idemproof run\` can check the database of the API` };
    }
    return verdictOf(pairs.length, violations, "");
  },
};

/** Pairs each success with the final response to its duplicate, or to the retry after that success was lost. */
function pairsIn(operation: ClientOperation): readonly Pair[] {
  const retries = retriesOf(operation).filter(
    ([before, retry]) =>
      before.disturbance === "lost" && before.key === retry.key && before.fingerprint === retry.fingerprint,
  );
  return [...operation.requests.map((request) => [request]), ...retries].flatMap((requests) => {
    const [first, second] = requests.flatMap(({ apiAnswers = [] }) => apiAnswers);
    return first?.kind === "success" && (second?.kind === "success" || second?.kind === "refusal")
      ? { requests, first, second }
      : [];
  });
}

function differenceIn(pair: Pair, { replay }: Contract): string | null {
  const { first, second } = pair;
  if (hasAnotherId(pair)) return "a second success with another id";
  if (second.status !== first.status && !replay.statuses.map(statusOf).includes(second.status ?? 0))
    return `${first.status}, and then ${second.status}`;
  return replay.body === "verbatim" && first.digest !== second.digest ? "a different body" : null;
}

function hasAnotherId({ first, second }: Pair): boolean {
  return second.kind === "success" && first.id !== undefined && second.id !== undefined && first.id !== second.id;
}
