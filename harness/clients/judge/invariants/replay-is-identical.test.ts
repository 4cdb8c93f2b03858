import { expect, test } from "vitest";
import { clientSketch, type Sent } from "../../../dev/testing/client-sketch.ts";
import { conductOf } from "../operations.ts";
import { replayIsIdentical } from "./replay-is-identical.ts";

const CREATED = { status: 201, kind: "success", digest: "one" } as const;

test.each<[string, string, NonNullable<Sent["apiAnswers"]>]>([
  [
    "the same id",
    "pass",
    [
      { ...CREATED, id: "1" },
      { ...CREATED, id: "1" },
    ],
  ],
  [
    "another id",
    "fail",
    [
      { ...CREATED, id: "1" },
      { ...CREATED, id: "2" },
    ],
  ],
  ["a refusal", "fail", [CREATED, { ...CREATED, status: 422, kind: "refusal" }]],
  ["a constant body without an id", "inconclusive", [CREATED, CREATED]],
])("a duplicate with %s has the result %s", (_, result, apiAnswers) => {
  const conduct = conductOf(clientSketch([{ sent: [{ apiAnswers }] }]));
  expect(replayIsIdentical.check(conduct).result).toBe(result);
});
