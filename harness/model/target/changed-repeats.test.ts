import fc from "fast-check";
import { expect, test } from "vitest";
import { changedRepeats } from "./changed-repeats.ts";
import { SAME_STATUS, SAVED_REPEATS, type SavedRepeat } from "./journeys.ts";

const ASKED: Readonly<Record<SavedRepeat, readonly SavedRepeat[]>> = {
  [SAME_STATUS]: ["same-response", "changes-nothing", "refused", "server-error"],
  "same-response": ["changes-nothing", "refused", "server-error"],
  refused: [SAME_STATUS, "same-response", "changes-nothing"],
  "changes-nothing": [],
  "server-error": ["runs-again"],
  "runs-again": [],
};

test.for(SAVED_REPEATS)("only a lost refusal, replay, or status raises a question after %s", (was) => {
  expect(SAVED_REPEATS.filter((now) => changedRepeats([was], [now])[0] === was)).toEqual(ASKED[was]);
});

test("added, removed, reordered, and untested requests raise no question", () => {
  const repeats = fc.array(fc.constantFrom(...SAVED_REPEATS), { maxLength: 4 });
  fc.assert(
    fc.property(repeats, repeats, (kept, others) => {
      const all = [...others, ...kept.toReversed()];
      const untested = [...others.map(() => undefined), ...kept];
      const changes = [changedRepeats(kept, all), changedRepeats(all, kept), changedRepeats(all, untested)];
      expect(changes.flat().filter(Boolean)).toEqual([]);
    }),
  );
});

test("one changed request of several is found", () => {
  const was = ["changes-nothing", "same-response", "refused"] as const;
  expect(changedRepeats(was, [SAME_STATUS, "refused", "changes-nothing"]).filter(Boolean)).toEqual([]);
  expect(changedRepeats(was, ["changes-nothing", SAME_STATUS, "changes-nothing"])).toEqual([
    undefined,
    undefined,
    "refused",
  ]);
});
