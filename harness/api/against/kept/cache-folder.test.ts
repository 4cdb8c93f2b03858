import { randomBytes } from "node:crypto";
import { truncateSync, utimesSync } from "node:fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { entriesOf, keepEntry } from "./cache-folder.ts";

beforeEach(async () => void vi.stubEnv("XDG_CACHE_HOME", await temporaryFiles({})));
afterEach(() => void vi.unstubAllEnvs());

const notesOf = (subject: string) => [...entriesOf(subject)].map(({ note }) => note);

test("an entry serves only its subject, and a damaged one serves none", () => {
  keepEntry("one", { a: "\n" }, Buffer.from("first\nsecond"));
  const [entry] = entriesOf("one");
  expect([entry?.note, String(entry?.content), notesOf("two")]).toEqual([{ a: "\n" }, "first\nsecond", []]);
  truncateSync(entry?.path ?? "", 30);
  expect(notesOf("one")).toEqual([]);
});

test.each([
  { entries: 2, bytes: Infinity },
  { entries: Infinity, bytes: 2_500 },
])("beyond the limits %j, the least used entry goes", (limits) => {
  for (const [name, usedSeconds] of Object.entries({ a: 2, b: 1, c: 3 })) {
    keepEntry(name, name, randomBytes(1_000), limits);
    for (const { path } of entriesOf(name)) utimesSync(path, usedSeconds, usedSeconds);
  }
  expect(["a", "b", "c"].flatMap(notesOf)).toEqual(["a", "c"]);
});
