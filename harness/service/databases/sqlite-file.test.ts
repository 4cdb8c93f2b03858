import { expect, test } from "vitest";
import type { TargetFile } from "../../model/target/target.ts";
import { sqliteFileOf } from "./sqlite-file.ts";

test.each([
  [{ tables: { on: "sqlite://${scratch}/data" } }, { path: "${scratch}/data", isGuess: false }],
  [
    { start: { env: { URL: "sqlite:///${scratch}/a/b.sqlite3?x=1" } } },
    { path: "${scratch}/a/b.sqlite3", isGuess: true },
  ],
  [{ start: { command: 'serve --db "${scratch}/app.db"' } }, { path: "${scratch}/app.db", isGuess: true }],
  [{ start: { env: { FILE: "${scratch}/../app.db", OWN: "app.db", DUMP: "${scratch}/a.dbx" } } }, undefined],
  [{ tables: { on: "sqlite://app.db" } }, undefined],
])("the file for faults in %j is %j", (file, found) => {
  expect(sqliteFileOf(file as unknown as TargetFile)).toEqual(found);
});
