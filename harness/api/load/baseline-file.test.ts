import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { readBaseline } from "./baseline-file.ts";

const folder = await mkdtemp(join(tmpdir(), "idemproof-baseline-"));
afterAll(() => rm(folder, { recursive: true }));

async function released(name: string): Promise<string> {
  return gunzipSync(await readFile(join(FIXTURES, "2ce031bd", name, "load.json.gz"))).toString();
}

async function saved(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

test.each(["load", "load-merged"])("the %s of an earlier release is a baseline, also in UTF-16", async (name) => {
  const text = await released(name);
  const path = await saved(`${name}.16.json`, Buffer.from(`\ufeff${text}`, "utf16le"));
  const { figures } = JSON.parse(text);
  expect(await readBaseline(path, folder)).toMatchObject({
    file: path,
    before: { doubt: null, values: { rate: figures.achievedRate, p99: figures.latencyMicros.p99 } },
  });
});

test("a baseline that the new reports replace is kept under another name", async () => {
  const text = await released("load");
  await saved("load.json", text);
  const { file } = await readBaseline(folder, folder);
  expect(file).toBe(join(folder, "load-baseline.json"));
  expect(await readFile(file, "utf8")).toBe(text);
});

test.each([
  ["", /not JSON/],
  ['{"format":1,"verdict":"pass"}', /not the report of a load/],
  ['{"format":3,"load":{},"timeline":[]}', /a later version wrote \(format/],
])("the file %j is refused", async (text, message) => {
  await expect(readBaseline(await saved("wrong.json", text), folder)).rejects.toThrow(message);
});
