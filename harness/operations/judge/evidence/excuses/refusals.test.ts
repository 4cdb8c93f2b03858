import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import type { FaultWindow } from "../../../../model/run/history.ts";
import { refusalNotes } from "./refusals.ts";

/** Returns the notes about one `write-refused` fault whose request got this status. */
function notesOn(status: number, refusal: Pick<FaultWindow, "struck" | "isLastTried">): readonly string[] {
  const history = new HistorySketch().fault("write-refused", {}, 0, 30).attempt({}, 10, 20, answer(status)).build();
  const faults = history.faults.map((window) => ({ ...window, ...refusal }));
  return refusalNotes(Object.create(history, { faults: { value: faults } }));
}

test("there is no note about a refused write, or about a write that was never made", () => {
  expect(notesOn(500, { struck: "an insert into ledger" })).toEqual([]);
  expect(notesOn(201, { struck: "an insert into ledger" })).toEqual([]);
  expect(notesOn(201, {})).toEqual([]);
  expect(notesOn(201, { isLastTried: true })).toEqual([]);
});

test("if the last write that is tried was refused, a note says that there may be more", () => {
  expect(notesOn(500, { struck: "an update of keys", isLastTried: true })).toEqual([
    expect.stringContaining("an operation of create may make more writes and commits"),
  ]);
});
