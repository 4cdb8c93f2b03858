import { expect, test } from "vitest";
import { callAt, withOutbound } from "../../../dev/testing/call-history.ts";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { declineWarnings } from "./decline-warnings.ts";

function warningsOf(status: number, repeats: number): readonly string[] {
  const sketch = new HistorySketch()
    .fault("processor", { operation: "op" }, 0, 10)
    .attempt({}, 0, 10, answer(status))
    .attempt({}, 20, 30, answer(status));
  const again = Array.from({ length: repeats }, (_, index) => callAt(6 + index, { result: "replayed" }));
  return declineWarnings([withOutbound(sketch, { calls: [callAt(5, { result: "declined" }), ...again] })]);
}

test("a decline that ends in a 4xx after a few tries gets no warning", () => {
  expect(warningsOf(402, 10)).toEqual([]);
});

test("a decline that only gives server errors gets a warning", () => {
  expect(warningsOf(500, 1)).toEqual([expect.stringContaining("every attempt got a 5xx")]);
});

test("a worker that never gives up on a declined call gets a warning", () => {
  expect(warningsOf(201, 60)).toEqual([expect.stringContaining("the service sent it 60 more times")]);
});
