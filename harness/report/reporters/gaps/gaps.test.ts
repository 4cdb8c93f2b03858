import { expect, test } from "vitest";
import { skipKindIn } from "../../../model/run/upgrade/sentences.ts";
import { type Gaps, gapsOf } from "./gaps.ts";

function gapsFor(verdict: "skip" | "inconclusive", ...reasons: readonly string[]): Gaps {
  return gapsOf({
    scenarios: reasons.map((reason, index) => ({
      id: `s${index}`,
      verdict,
      reasons: [reason],
      skipKind: skipKindIn(reason),
    })),
    invariants: [],
  });
}

const NO_REDIS = "the target uses no ${redis} that the lab started, so no keys are evicted";
const NO_FAILOVER = "a failover needs a ${redis} that the lab starts with redis-server 7 or newer";

test.each([
  ["the credentials of alice stopped working at 3.1 s", "the credentials of alice stopped working at 12.0 s"],
  ["3 of 20 attempts got no answer", "11 of 45 attempts got no answer"],
  ["1 burst never overlapped", "4 bursts never overlapped"],
])("%j and %j are shown as one reason", (reason, other) => {
  expect(gapsFor("inconclusive", reason, other).inconclusive).toEqual([`s0: ${reason} (likewise s1)`]);
});

test("reasons with another caller or status stay apart", () => {
  const reasons = ["user1 got 401 at 1 s", "user2 got 401 at 1 s", "user1 got 403 at 1 s"];
  expect(gapsFor("inconclusive", ...reasons).inconclusive).toHaveLength(3);
});

test("a missing part of the service does not apply, and a missing part of the file comes with its line", () => {
  expect(gapsFor("skip", NO_REDIS, NO_FAILOVER, "the scenario needs a second replica (start.replicas)")).toMatchObject({
    inconclusive: [],
    unchecked: ["races between replicas → start.replicas: 2"],
    inapplicable: ["Redis faults"],
  });
});

test.each([
  [["a reason that no rule knows"]],
  [[NO_FAILOVER]],
  [["no operation calls a processor (operations.<name>.downstream in the target file)"]],
  [[NO_REDIS, "only a target that Idemproof starts can be paused (start)"]],
])("%j may apply to the service, so it counts as not checked", (reasons) => {
  expect(gapsFor("skip", ...reasons)).toMatchObject({ unchecked: [expect.any(String)], inapplicable: [] });
});
