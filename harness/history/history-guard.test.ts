import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { HistorySketch } from "../dev/testing/history-builder.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { readAnyHistory } from "./read-history.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-history-guard-"));
afterAll(() => rmSync(directory, { recursive: true }));

const CLIENT = join(FIXTURES, "9567da2", "client", "history.ndjson");
const client = readFileSync(CLIENT, "utf8");
const events = new HistorySketch().attempt({}, 0, 10).attempt({}, 20, 30).attempt({}, 40, 50).events();
const target = events.map((event) => `${JSON.stringify(event)}\n`).join("");
const onlyEnd = `${JSON.stringify(events.at(-1))}\n`;

function read(content: string | Buffer) {
  const path = join(directory, "history.ndjson");
  writeFileSync(path, content);
  return readAnyHistory(path);
}

function readOutputOf(...command: readonly string[]) {
  const pipe = join(mkdtempSync(join(directory, "pipe-")), "pipe");
  execFileSync("mkfifo", [pipe]);
  spawn("sh", ["-c", 'exec "$@" > "$0"', pipe, ...command], { stdio: "ignore" });
  return readAnyHistory(pipe);
}

test.each(Object.entries({ target, client }))(
  "a history after that of a %s is refused with its line, wherever the first is cut",
  async (_, whole) => {
    const cuts = Array.from({ length: 50 }, (_, index) => 1 + Math.floor((index * whole.length) / 50));
    const ends = [...whole.matchAll(/\n/g)].flatMap(({ index }) => [index, index + 1]);
    for (const first of [...cuts, ...ends].map((length) => whole.slice(0, length))) {
      for (const second of [target, client, `\ufeff${target}`]) {
        await expect(read(first + second)).rejects.toThrow(`second run in line ${first.split("\n").length},`);
      }
    }
  },
);

test("interrupted histories open", async () => {
  expect(await read(onlyEnd)).toMatchObject({ run: null });
  expect(await read(target.slice(0, -20))).toMatchObject({ ending: "cut", attempts: 3 });
  expect(await read(client.slice(0, -20))).toMatchObject({ reasons: ["the history ends before the run does"] });
});

test("a pipe is read like a file", async () => {
  expect(await readOutputOf("cat", CLIENT)).toEqual(await read(client));
  await expect(readOutputOf("cat", CLIENT, CLIENT)).rejects.toThrow("split the file there");
});

test.each([
  ["yes", "text"],
  ["yes", ""],
  ["yes", '{"type":"run","at":1}'],
  ["yes", '{"type":"run","at":1,"run":7}'],
  ["yes", '{"type":"click","at":1}'],
  ["cat", "/dev/zero"],
  ["cat", "/dev/urandom"],
])("the endless output of %s %s is refused", async (...command) => {
  await expect(readOutputOf(...command)).rejects.toThrow("found no event that starts a run");
});

test("a history that goes on as another kind of file is refused", async () => {
  await expect(read(target + "text\n".repeat(20_000))).rejects.toThrow("more than 10000 lines without an event");
});

test("the refusal of a compressed or UTF-16 history names the fix", async () => {
  await expect(read(gzipSync(target))).rejects.toThrow("gunzip");
  await expect(read(Buffer.from(`\ufeff${target}`, "utf16le"))).rejects.toThrow("save it as UTF-8");
});

test("text before a history is ignored, and the cut start of another history is not", async () => {
  expect(await read(`# from CI\n${target}`)).toMatchObject({ damage: [], hasGaps: false, attempts: 3 });
  await expect(read(`${target.slice(0, 40)}\n${target}`)).rejects.toThrow("second run in line 2,");
});
