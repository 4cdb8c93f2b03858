import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { mistakesIn, targetText } from "../../dev/testing/target-text.ts";
import { readTarget } from "../target-file.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-target-file-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test("a binary file is refused, and so is a line in another encoding than the rest", async () => {
  expect(await mistakesIn(Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 1, 2]))).toEqual([
    "found bytes that are not text, expected a target file in YAML",
  ]);
  expect(await mistakesIn(Buffer.concat([Buffer.from("# é\nname: "), Buffer.from([0xe9])]))).toEqual([
    "2: found bytes that are not UTF-8 like the rest: type the line again, and save the file as UTF-8",
  ]);
});

test("a file with a byte order mark and Windows line ends is read", async () => {
  expect(await mistakesIn(`\ufeff${targetText().replaceAll("\n", "\r\n")}`)).toEqual([]);
});

test("a file with the line ends of old Macs is read", async () => {
  expect(await mistakesIn(`# mine\r${targetText().replaceAll("\n", "\r")}`)).toEqual([]);
});

test("a file of two megabytes is refused because of its size", async () => {
  expect(await mistakesIn("#".repeat(2_000_000))).toEqual([
    "found 2000000 bytes, expected a target file of at most 1048576",
  ]);
});

test("a missing file and a device get different messages", async () => {
  await expect(readTarget(join(directory, "none.yaml"))).rejects.toThrow(
    /none\.yaml: the target file cannot be read \(found no such file, expected a target file, or a folder with a target\.yaml\)/,
  );
  const empty = await mkdtemp(join(directory, "empty-"));
  await expect(readTarget(empty)).rejects.toThrow(/the target file cannot be read \(found no such file/);
  await expect(readTarget("/dev/null")).rejects.toThrow(
    "/dev/null: found a device or a folder, expected a target file",
  );
});
