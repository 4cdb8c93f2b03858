import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { answer, HistorySketch } from "../dev/testing/history-builder.ts";
import { recordedPlaces } from "./recorded-places.ts";

test("the lines of an attempt are found, with every header of its response", async () => {
  const events = new HistorySketch()
    .attempt({}, 0, 20, answer(201, {}, { "x-any": "1" }))
    .attempt({}, 1, 21)
    .events();
  const path = join(mkdtempSync(join(tmpdir(), "idemproof-")), "history.ndjson");
  writeFileSync(path, events.map((event) => JSON.stringify(event)).join("\n"));
  const lineOf = (type: string): number => events.findIndex((event) => event.type === type) + 1;
  expect(await recordedPlaces(path, new Set(["a1"]))).toEqual(
    new Map([
      ["a1", { invokedLine: lineOf("invoked"), completedLine: lineOf("completed"), headers: { "x-any": "1" } }],
    ]),
  );
});

test("a history that is no file has no lines to name", async () => {
  expect(await recordedPlaces("/dev/stdin", new Set(["a1"]))).toEqual(new Map());
});
