import { expect, test } from "vitest";
import { answer } from "../../../dev/testing/history-builder.ts";
import { stillProcessingIn } from "./still-processing.ts";

const finished = [answer(201, { id: "a1", state: "fertig" }), answer(200, { id: "a1", state: "fertig", again: true })];

test("a field that only the duplicate in flight has marks it, in any language", () => {
  expect(stillProcessingIn(answer(200, { id: "b2", state: "läuft" }), finished)).toEqual({
    status: 200,
    pointer: "/state",
    value: "läuft",
  });
});

test("so does a status that nothing finished gets", () => {
  expect(stillProcessingIn(answer(202, {}), finished)).toEqual({ status: 202 });
});

test("a duplicate that is executed, replayed, or refused teaches nothing", () => {
  for (const duplicate of [answer(201, { id: "b2", state: "fertig" }), ...finished, answer(409, { state: "läuft" })])
    expect(stillProcessingIn(duplicate, finished)).toBeNull();
});

test("an operation that always responds before its work is done teaches nothing", () => {
  const queued = answer(202, { status: "processing" });
  expect(stillProcessingIn(queued, [queued, queued])).toBeNull();
});
