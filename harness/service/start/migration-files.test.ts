import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sqlTextAt } from "./migration-files.ts";

const SQL = "insert into prices values ('Zoë', '5 €')";

test.each([
  ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${SQL}`)],
  ["UTF-16", Buffer.from(`\ufeff${SQL}`, "utf16le")],
  ["UTF-16 without a byte order mark", Buffer.from(SQL, "utf16le").swap16()],
  ["Windows-1252", Buffer.from(SQL.replace("€", "\x80"), "latin1")],
])("a SQL file in %s keeps its letters and its euro sign", async (_, bytes) => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-sql-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, "seed.sql"), bytes);
  expect(sqlTextAt(join(folder, "seed.sql"))).toBe(SQL);
});
