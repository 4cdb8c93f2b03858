/**
 * Checks that a client reports the true outcome. A false success loses an order, and a false failure makes the customer
 * order again.
 */

import { grouped } from "../../../core/grouped.ts";
import type { Round } from "../../../model/client/client-history.ts";
import { type Violation, verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, responseText, shownBy } from "../client-invariant.ts";
import { type ClientOperation, effectsOf, isFinal, lastOf } from "../operations.ts";

export const outcomeIsTold: ClientInvariant = {
  id: "outcome-is-told",
  level: "must",
  statement: "The outcome that the client reports matches what really happened.",
  check({ run, rounds, operations, unclear }) {
    const [first] = rounds;
    if (first?.end?.how === "exited" && rounds.length === 1 && first.end.told !== "succeeded") {
      return { result: "inconclusive", reason: "the client may not understand the responses of the test server" };
    }
    const judged = [...grouped(operations, ({ round }) => round)]
      .map(([round, all]) => ({ round, meant: meantOf(all) }))
      // Judges a start with several operations only if `outcome` is set. Such a program may exit with 0 although one
      // was refused.
      .filter(
        ({ round, meant }) => round.end?.told && !unclear.includes(round) && (run.namesOutcomes || meant.length === 1),
      );
    const violations = judged.flatMap(
      ({ round, meant }) => falseSuccess(round, meant) ?? falseFailure(round, meant) ?? [],
    );
    const misled = rounds.find(({ end }) => end?.lookUp === "not-found" && end.told !== "succeeded");
    if (violations.length === 0 && misled !== undefined) {
      const reason =
        `in ${misled.scenario} the client sent a GET that the test server did not understand. Write the field that ` +
        "it asks for as `operation` into the client file";
      return { result: "inconclusive", reason };
    }
    const silent = rounds.find(({ end }) => end?.told === null);
    if (violations.length === 0 && silent?.end) {
      const what = silent.end.how === "exited" ? "printed nothing that `outcome.output` matches" : silent.end.words;
      return { result: "inconclusive", reason: `in ${silent.scenario} the client ${what}` };
    }
    return verdictOf(
      judged.length,
      violations,
      "no run of the program made exactly one operation, and the client file has no `outcome`",
    );
  },
};

/** The operations that a process's outcome refers to: those that it started, or the resumed ones if it started none. */
function meantOf(all: readonly ClientOperation[]): readonly ClientOperation[] {
  const restarted = all.filter(({ requests }) => lastOf(requests).life > 0);
  const sent = restarted.length > 0 ? restarted : all;
  const own = sent.filter(({ isResumed }) => !isResumed);
  return own.length > 0 ? own : sent;
}

function falseSuccess({ end }: Round, operations: readonly ClientOperation[]): Violation | null {
  const lost = operations.find((one) => effectsOf(one) === 0 && lastOf(one.requests).answer !== "success");
  if (end?.told !== "succeeded" || lost === undefined) return null;
  return shownBy(lost.requests, {
    kind: "false-success",
    message:
      `after ${responseText(lastOf(lost.requests))}, the client reported a success, ` +
      "but the operation never took effect",
    expected: "a failure, or an unknown outcome",
    actual: `it ${end.words}; its output is in ${end.log}`,
    repair:
      "Report a success only after the API has confirmed it. If the client reports in another way, write `outcome` into the client file.",
  });
}

function falseFailure({ end }: Round, operations: readonly ClientOperation[]): Violation | null {
  const operation = operations.at(-1);
  if (!end || operation === undefined || operations.some((one) => effectsOf(one) === 0)) return null;
  const lasts = operations.map(({ requests }) => lastOf(requests));
  // Other invariants cover giving up at a conflict, and a retry that is refused.
  if (lasts.some(({ answer }) => answer === "conflict" || answer === "refusal")) return null;
  // The test server may have wrongly responded "not found" to the client's lookup, because it did not understand the
  // query.
  if (end.lookUp === "not-found") return null;
  const isConfirmed = lasts.every((last) => isFinal(last) && (last.status ?? 0) < 300);
  if (end.told !== "failed" && !(isConfirmed && end.told !== "succeeded")) return null;
  const { requests } = operations.find((one) => !isFinal(lastOf(one.requests))) ?? operation;
  return shownBy(requests, {
    kind: "false-failure",
    message:
      `after ${responseText(lastOf(requests))}, the client reported ` +
      `${end.told === "failed" ? "a failure" : "no success"}, but the operation had taken effect`,
    expected: isConfirmed ? "a success" : "a retry with the same key, or an unknown outcome",
    actual: `it ${end.words}; its output is in ${end.log}`,
    repair: isConfirmed
      ? "A replay is a success. Report the last response, not an earlier error."
      : "Without a final response the outcome is unknown: retry, or say so. If this exit code stands for any " +
        "error, map it to `unknown` under `outcome` in the client file.",
  });
}
