/** The promises of docs/reference/exit-codes.md that need no running service. */
import { expect, test } from "vitest";
import { type Repeat, replayVerdict } from "../api/failures/replay.ts";
import { exitCodeOf } from "../core/exit.ts";
import { EmptiedAtStart } from "../service/stores/changes/emptied-tables.ts";
import { exitCodeOfError } from "./output/report-failure.ts";

test("a table that a restart empties is a mistake of the setup", () => {
  expect(exitCodeOfError(new EmptiedAtStart(["orders"]))).toBe(2);
});

test("one inconclusive repeat keeps a replay from passing", () => {
  const repeats: Repeat[] = [{ result: "held" }, { result: "inconclusive", because: "the fault did not fire" }];
  expect(exitCodeOf(replayVerdict(repeats))).toBe(3);
});
