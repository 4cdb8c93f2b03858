import { mkdtemp, open, rm, truncate } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readHistory } from "./read-history.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-limits-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

/** Creates a sparse file, which uses no disk space. */
async function fileOf(gibibytes: number): Promise<string> {
  const path = join(directory, `${gibibytes}.ndjson`);
  await (await open(path, "w")).close();
  await truncate(path, gibibytes * 1024 ** 3);
  return path;
}

test("a history that is too large is refused before it is read", async () => {
  const path = await fileOf(5);
  await expect(readHistory(path)).rejects.toThrow("found 5.0 GiB, expected a history of at most 4 GiB");
});

test("a large file without lines is refused, and not read into memory", async () => {
  const before = process.memoryUsage().rss;
  await expect(readHistory(await fileOf(3))).rejects.toThrow("found no event that starts a run");
  expect(process.memoryUsage().rss - before).toBeLessThan(1.5 * 1024 ** 3);
});
