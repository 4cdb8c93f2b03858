/**
 * For `stutter`: checks that the user's tests still pass with duplicated requests. They may detect an extra effect that
 * no response shows.
 */

import { grouped } from "../../../core/grouped.ts";
import type { ClientRequest, Round } from "../../../model/client/client-history.ts";
import { type Violation, verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";

const WITNESSES_MAX = 5;

export const testsStillPass: ClientInvariant = {
  id: "tests-still-pass",
  level: "must",
  statement: "Tests that pass without faults also pass when every request with a key arrives twice.",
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
    const violations = proved.map((round) => violationIn(round, rounds[rounds.indexOf(round) + 1]?.requests ?? []));
    return verdictOf(copied.length, violations, "no request was duplicated");
  },
};

function hasPassed(round: Round | undefined): boolean {
  return round?.end?.told === "succeeded";
}

/** `control`: the requests of the next run, which passed without duplicates. */
function violationIn({ requests, end }: Round, control: readonly ClientRequest[]): Violation {
  const suspect = requests.find(hasTwoResults) ?? requests.find(hasNewStatus(control));
  const routes = [...grouped(requests, ({ route }) => route).values()];
  const where =
    suspect === undefined
      ? "No response shows which request is the cause; these are the first on each route"
      : `The first request with a different result is ${suspect.id} (${suspect.route})`;
  return shownBy(suspect ? [suspect] : routes.slice(0, WITNESSES_MAX).flatMap((same) => same.slice(0, 1)), {
    kind: "tests-failed",
    message: `the tests failed with repeated requests, and passed before and after without them. ${where}`,
    expected: "the same result",
    actual: `they ${end?.words}`,
    repair: `Find the failed test in ${end?.log}. One of its requests probably took effect twice.`,
  });
}

function hasTwoResults({ apiAnswers = [] }: ClientRequest): boolean {
  const successes = apiAnswers.filter(({ kind }) => kind === "success");
  return new Set(successes.map(({ id, digest }) => id ?? digest)).size > 1;
}

/**
 * Matches a status that the route never had without duplicates. A duplicate's own conflict or replay does not count.
 */
function hasNewStatus(control: readonly ClientRequest[]): (request: ClientRequest) => boolean {
  const usual = new Set(control.map(({ route, status }) => `${route} ${status}`));
  return ({ route, status, apiAnswers = [] }) =>
    [{ status }, ...apiAnswers.filter(({ kind }) => kind === "error")].some(
      (one) => !usual.has(`${route} ${one.status}`),
    );
}
