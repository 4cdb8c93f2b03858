/** For `stutter`: the tests know what must be in the books, so they can see an effect that no answer shows. */
import type { Round } from "../../../model/client/client-history.ts";
import { verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";

export const testsStillPass: ClientInvariant = {
  id: "tests-still-pass",
  level: "must",
  statement: "Tests that pass without faults also pass when their keyed requests arrive twice.",
  check({ rounds }) {
    const copied = rounds.filter(
      ({ requests, end }) =>
        end?.how === "exited" && requests.some(({ disturbance }) => disturbance?.startsWith("copy")),
    );
    const failed = copied.filter((round) => !hasPassed(round));
    const proved = failed.filter((round) => hasPassed(rounds[rounds.indexOf(round) + 1]));
    if (failed.length > 0 && proved.length === 0) {
      return {
        result: "inconclusive",
        reason:
          "the tests failed with repeated requests, and then also without them. They must be able to run several times against one API",
      };
    }
    const violations = proved.map(({ requests, end }) =>
      shownBy(requests.slice(-1), {
        message: "the tests failed with repeated requests, and passed before and after without them",
        expected: "the same result",
        actual: `they ${end?.words}`,
        repair: `Find the failed test in ${end?.log}. A request of it probably took effect twice.`,
      }),
    );
    return verdictOf(copied.length, violations, "no request was copied");
  },
};

function hasPassed(round: Round | undefined): boolean {
  return round?.end?.told === "succeeded";
}
