import { expect, test } from "vitest";
import type { Remote } from "../../model/target/remote.ts";
import { planOf } from "./load-choices.ts";
import { costOfLoad, fittedChoices } from "./remote-choices.ts";

const rate = { requests: 25, perMs: 1_000 };

test.each<[Remote, string]>([
  [{}, "a search for the highest rate"],
  [{ rate }, "15 operations/s for 5 s, then 50 operations/s for 5 s"],
  [{ rate, objectsMax: 60 }, "100 operations/s for 5 s"],
  [{ rate: { requests: 120, perMs: 60_000 } }, "1.2 operations/s for 60 s, then 4 operations/s for 60 s"],
  [{ objectsMax: 1_000 }, "61 operations/s for 10 s"],
])("without a rate, a load with %j is %s", (remote, traffic) => {
  expect(costOfLoad(planOf(fittedChoices({ reportDir: "" }, { ...remote, isDirect: true }))).traffic).toBe(traffic);
});

test("only a small load without --mix gets more duplicates", () => {
  const mixOf = (choices: object) => fittedChoices({ reportDir: "", ...choices }, { isDirect: true }).mix;
  expect([{ rate: 1 }, { rate: 100 }, { rate: 1, mix: { retries: 9 } }].map(mixOf)).toEqual([
    { duplicates: 40 },
    undefined,
    { retries: 9 },
  ]);
});
