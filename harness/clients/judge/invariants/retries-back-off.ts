/** Without growing waits, clients keep an API overloaded. Without jitter, they all retry at the same moment. */

import { counted } from "../../../core/counted.ts";
import {
  chainsOf,
  growthIn,
  jitterIn,
  meanWaits,
  PAUSE_CHAINS_MAX,
  pauseIn,
  waitsOf,
  wasBusy,
} from "../../../model/client/backoff.ts";
import type { ClientRequest } from "../../../model/client/client-history.ts";
import { type Violation, verdictOf } from "../../../model/run/invariant.ts";
import { CLEAR_WAIT_MS } from "../../../model/run/tolerances.ts";
import { type ClientInvariant, secondsText, shownBy } from "../client-invariant.ts";

export const retriesBackOff: ClientInvariant = {
  id: "retries-back-off",
  level: "must",
  needsWholeRun: true,
  statement: "The waits between retries grow and have jitter.",
  check({ rounds }) {
    const short = rounds.filter(({ scenario }) => scenario === "short-outages");
    const chains = chainsOf(short, "outage").filter(({ length }) => length > 1);
    const resets = rounds.filter(({ scenario }) => scenario === "connection-reset");
    const cuts = chainsOf(rounds, "reset");
    const waits = chains.map(waitsOf);
    const [growth, jitter] = [growthIn, jitterIn].map((signIn) => signIn(waits, wasBusy(short)));
    const lacks = [...(growth === "absent" ? ["do not grow"] : []), ...(jitter === "absent" ? ["have no jitter"] : [])];
    const waitsClearly = meanWaits(waits)
      .slice(0, 3)
      .some((ms) => ms > CLEAR_WAIT_MS);
    const pause = waitsClearly ? pauseIn(cuts.map(waitsOf), wasBusy(resets)) : "unseen";
    const violations = [
      ...(lacks.length > 0 ? [proofOf(chains, `the waits ${lacks.join(" and ")}`)] : []),
      ...(pause === "absent" ? [proofOf(cuts, "the client never waited after a reset connection")] : []),
    ];
    if (violations.length === 0 && (growth === "open" || jitter === "open")) {
      const question = growth === "open" ? "grow" : "have jitter";
      return {
        result: "inconclusive",
        reason: `${counted(chains.length, "chain")} of retries cannot show whether the waits ${question}${wasBusy(short) ? ": the machine was busy" : ""}`,
      };
    }
    // With fewer chains, the run has not tried to settle the question.
    if (violations.length === 0 && pause === "open" && wasBusy(resets) && cuts.length >= PAUSE_CHAINS_MAX) {
      return {
        result: "inconclusive",
        reason: `${cuts.length} chains of retries cannot show whether the client waits after a reset connection: the machine was busy`,
      };
    }
    return verdictOf(chains.length, violations, "the client retried no 503 in short-outages");
  },
};

function proofOf(chains: readonly (readonly ClientRequest[])[], what: string): Violation {
  return shownBy(chains[0] ?? [], {
    kind: "no-backoff",
    message: `in ${chains.length} chains of retries, ${what}`,
    expected: "waits that grow, each with a random part",
    actual: `mean waits of ${meanWaits(chains.map(waitsOf)).map(secondsText).join(", ")}`,
    repair: "Double the wait after each attempt, up to a limit, and multiply it by a random number from 0.5 to 1.",
  });
}
