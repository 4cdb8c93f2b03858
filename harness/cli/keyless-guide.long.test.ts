// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const BROKEN = join(PROJECT, "targets", "zoo", "check-then-pay");
const CORRECT = join(PROJECT, "targets", "examples", "box-office");

const page = await readFile(join(PROJECT, "docs", "guides", "keyless.md"), "utf8");
const blocks = [...page.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)];
const blocksOf = (language: string) => blocks.filter(([, one]) => one === language).map(([, , text = ""]) => text);
const fileIn = async (folder: string): Promise<unknown> => parse(await readFile(join(folder, "target.yaml"), "utf8"));

test("the guide shows the file of the broken service, and parts of the box office's file", async () => {
  const [whole, ...parts] = blocksOf("yaml").map((text) => parse(text));
  expect(await fileIn(BROKEN)).toEqual(whole);
  expect(parts).toHaveLength(3);
  for (const part of parts) expect(await fileIn(CORRECT)).toMatchObject(part);
});

test("the double click of the guide fails with the lines that it shows", { timeout: 300_000 }, async () => {
  const [command = "", output = ""] = [...blocksOf("bash"), ...blocksOf("")];
  const args = [...command.trim().split(" ").slice(2), "--seed", "7", "--report-dir", await temporaryFiles({})];
  const { code, stdout, stderr } = await idemproof(args, { directory: BROKEN, env: { IDEMPROOF_NO_MINIMISE: "" } });
  expect(code, stderr).toBe(1);
  expect(output).not.toBe("");
  for (const line of output.split("\n")) expect(stdout).toContain(line);
});

test("the box office passes without a question", { timeout: 300_000 }, async () => {
  const args = ["run", CORRECT, "--quick", "--report-dir", await temporaryFiles({})];
  const { code, stdout, stderr } = await idemproof(args);
  expect(code, stdout + stderr).toBe(0);
  for (const id of ["once-per-object", "each-item-once", "race-ends-as-sequence", "owner-rules-hold"])
    expect(stdout).toContain(`✓ ${id}`);
});
