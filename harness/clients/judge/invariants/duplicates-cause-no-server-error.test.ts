import { expect, test } from "vitest";
import { clientSketch, type Sent } from "../../../dev/testing/client-sketch.ts";
import { conductOf } from "../operations.ts";
import { duplicatesCauseNoServerError } from "./duplicates-cause-no-server-error.ts";

const CREATED = { status: 201, kind: "success", digest: "one" } as const;

test.each<[string, string, NonNullable<Sent["apiAnswers"]>]>([
  ["a conflict", "pass", [CREATED, { status: 409, kind: "conflict", digest: "" }]],
  ["a server error", "fail", [CREATED, { status: 500, kind: "error", digest: "" }]],
  ["no response", "fail", [CREATED, { status: null, kind: "unanswered", digest: "" }]],
])("a duplicate with %s has the result %s", (_, result, apiAnswers) => {
  const conduct = conductOf(clientSketch([{ sent: [{ apiAnswers }] }]));
  expect(duplicatesCauseNoServerError.check(conduct).result).toBe(result);
});
