import { expect, test } from "vitest";
import { type Gap, gapsOf } from "./gaps.ts";

function gapsFor(...reasons: readonly string[]): readonly Gap[] {
  return gapsOf({
    scenarios: reasons.map((reason) => ({ verdict: "inconclusive", reasons: [reason] })),
    invariants: [],
  });
}

test.each([
  ["the credentials of alice stopped working at 3.1 s", "the credentials of alice stopped working at 12.0 s"],
  ["3 of 20 attempts got no answer", "11 of 45 attempts got no answer"],
  ["1 burst never overlapped", "4 bursts never overlapped"],
])("%j and %j are shown as one reason", (reason, other) => {
  const extent = "2 scenarios; the numbers are those of the first";
  expect(gapsFor(reason, other)).toEqual([{ reason, extent, isOpen: true }]);
});

test("reasons with another caller or status stay apart", () => {
  expect(gapsFor("user1 got 401 at 1 s", "user2 got 401 at 1 s", "user1 got 403 at 1 s")).toHaveLength(3);
});
