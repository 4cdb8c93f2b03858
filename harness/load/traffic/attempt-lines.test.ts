import { expect, test } from "vitest";
import type { Outcome } from "../../model/target/operation.ts";
import { completedLine } from "./attempt-lines.ts";

test("the line of an outcome is the one that a journal writes", () => {
  const response = {
    kind: "responded",
    status: 201,
    headers: { etag: '"1"' },
    body: { text: 'é"\n', bytes: 4 },
  } as const;
  const outcomes: readonly Outcome[] = [
    response,
    { ...response, status: 409, body: { text: "", bytes: 0 } },
    { ...response, headers: {} },
    { ...response, body: { ...response.body, digest: "ab" } },
    { kind: "indeterminate", reason: "timeout" },
  ];
  for (const outcome of outcomes) {
    const event = { type: "completed", at: 12, attemptId: "load#3", outcome };
    expect(completedLine(12, "load#3", outcome)).toBe(JSON.stringify(event));
  }
});
