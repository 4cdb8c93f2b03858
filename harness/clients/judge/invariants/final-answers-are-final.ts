/**
 * Checks that a client does not retry after a final response. A refused request would be refused again, or take effect
 * after the customer saw the refusal.
 */
import { type ClientRequest, UNDISTURBED } from "../../../model/client/client-history.ts";
import { verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";
import { type ClientOperation, isFinal, retriesOf } from "../operations.ts";

export const finalAnswersAreFinal: ClientInvariant = {
  id: "final-answers-are-final",
  level: "must",
  statement: "After a success or a final refusal, the client does not send the same request again.",
  check({ rounds, operations }) {
    const answered = operations.filter(({ requests }) => requests.some(isFinal));
    // A repeat after a success counts only if it happens in every fault-free run of the program. A single repeat may
    // come from a timeout while the response was on its way.
    const faultFree = rounds.filter(({ scenario }) => scenario === UNDISTURBED);
    const isHabit = faultFree.every((round) => answered.some((one) => one.round === round && repeatIn(one, "success")));
    const violations = answered.flatMap((operation) => {
      const found = repeatIn(operation, "refusal") ?? (isHabit ? repeatIn(operation, "success") : undefined);
      if (found === undefined) return [];
      const [{ status, answer }, retry] = found;
      return shownBy(found, {
        kind: "retry-after-final-response",
        message: `the client sent the same request again after the final response ${status}`,
        expected: "no further attempt",
        actual: `another attempt, ${retry.id}`,
        repair:
          answer === "refusal"
            ? 'Retry only after no response, a 429, a 5xx, or the contract\'s "in progress" response.'
            : "Stop at a success. A second, equal purchase needs a key of its own. If the client expects another " +
              "response, write `success` or `answers` into the client file.",
      });
    });
    return verdictOf(answered.length, violations, "the client got no final response");
  },
};

/**
 * Finds a repeat after a final response. Repeats after a restart do not count, because a killed client may not have
 * stored the response.
 */
function repeatIn(
  operation: ClientOperation,
  answer: ClientRequest["answer"],
): readonly [ClientRequest, ClientRequest] | undefined {
  return retriesOf(operation).find(
    ([before, retry]) =>
      before.answer === answer &&
      isFinal(before) &&
      before.life === retry.life &&
      before.fingerprint === retry.fingerprint,
  );
}
