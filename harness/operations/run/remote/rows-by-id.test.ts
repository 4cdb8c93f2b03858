import { expect, test } from "vitest";
import { answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { rowsById } from "./rows-by-id.ts";

const AMOUNT = { pointer: "/amount", value: 1950 };
const LIKENESS = { id: { inResponse: "/body/id", inRow: "/id" }, echoed: [AMOUNT] };
const DONE = answer(409, { error: "already processed" });

/** `sent` has the outcomes of each operation. Returns the owner of each row, or `open` if a row has none. */
function ownersOf(sent: Readonly<Record<string, readonly Outcome[]>>, rows: number, hasTag = true): string {
  const sketch = new HistorySketch();
  const all = Object.entries(sent).flatMap(([operation, own]) => own.map((outcome) => ({ operation, outcome })));
  for (const [at, { operation, outcome }] of all.entries())
    sketch.attempt({ operation, key: operation }, at * 10, at * 10 + 1, outcome);
  const writes = sketch.build().attempts.map(({ attempt, outcome, invokedAt, completedAt }) => ({
    attempt,
    outcome,
    ticket: { sentAt: invokedAt, endedAt: completedAt, isRefused: false },
  }));
  const listed = Array.from({ length: rows }, (_, at) => ({ id: at + 1, amount: AMOUNT.value }));
  const reading = rowsById(listed, writes, { ...LIKENESS, ...(hasTag && { tag: AMOUNT }) });
  return reading.partial ? "open" : reading.rows.map(({ operation }) => operation).join("");
}

const created = (id: number): Outcome => answer(201, { id });

test.each([true, false])("a dropped response explains one row (with a unique amount: %s)", (hasTag) => {
  const sent = { a: [created(1)], b: [lost, DONE], c: [created(3)], d: [lost] };
  expect(ownersOf(sent, 4, hasTag)).toBe("abcd");
  expect(ownersOf(sent, 3, hasTag)).toBe("abc");
});

test("a further row is a duplicate of the request whose response was dropped, if its amount is unique", () => {
  const sent = { a: [created(1), created(1)], b: [lost, created(3)] };
  expect([ownersOf(sent, 3), ownersOf(sent, 3, false)]).toEqual(["abb", "open"]);
});
