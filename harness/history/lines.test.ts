import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { linesOf, textOf } from "./lines.ts";

const directory = mkdtempSync(join(tmpdir(), "idemproof-lines-"));
afterAll(() => rmSync(directory, { recursive: true }));

function linesIn(content: string): readonly string[] {
  const path = join(directory, "file");
  writeFileSync(path, content);
  return Array.from(linesOf(path), textOf);
}

test("only \\n ends a line, and the last line needs no end", () => {
  expect(linesIn("")).toEqual([]);
  expect(linesIn("a\n\nb\n")).toEqual(["a", "", "b"]);
  expect(linesIn("a\r\nb\u2028c\rd")).toEqual(["a\r", "b\u2028c\rd"]);
});

test("long lines and characters of several bytes stay whole where two reads meet", () => {
  for (let length = 65_530; length < 65_540; length += 1) {
    const lines = ["x".repeat(length), "ü€𝄞", "y".repeat(300_000), "", "ü".repeat(70_000), "z"];
    expect(linesIn(lines.join("\n"))).toEqual(lines);
    expect(linesIn(`${lines.join("\n")}\n`)).toEqual(lines);
  }
});
