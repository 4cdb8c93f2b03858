import { expect, test } from "vitest";
import { concludeSearch } from "./search.ts";

type Judged = Parameters<typeof concludeSearch>[0][number];

function failed(harm: string, purpose?: string): Judged {
  const scenario = { finished: true, ...(purpose && { batch: { purpose, sequences: [] } }) };
  const finding = { invariant: { id: harm }, verdict: { result: "fail", violations: [{ harm }] } };
  return { history: { scenario }, result: "fail", reasons: [], checks: [finding] } as unknown as Judged;
}

test("the shortest sequence replaces the failures of longer ones, and not that of a job", () => {
  const all = [failed("twice"), failed("wrong-answer", "search"), failed("wrong-answer", "confirm")];
  expect(concludeSearch(all).scenarios.map(({ checks }) => checks.length)).toEqual([1, 0, 1]);
});
