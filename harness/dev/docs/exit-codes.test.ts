/** The manual keeps its promises about exit codes in one table, and each row has tests that assert its code. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { exitCodes } from "../../core/exit.ts";
import { PROJECT } from "../testing/command.ts";

const PAGE = "docs/reference/exit-codes.md";
const MAP = "harness/dev/docs/exit-code-tests.yaml";
/** Matches a statement about an exit code. It ignores 0, because pages also use that for the user's own programs. */
const PROMISE = /\bexit(s|ed)?( with)?( codes?)?( is)? `?[1-9].*/gi;

const read = (path: string): string => readFileSync(join(PROJECT, path), "utf8");
const rows = [...read(PAGE).matchAll(/^\| (\d+) +\| (.*?) +\|$/gm)].map(([, code, when = ""]) => ({
  code: Number(code),
  when,
}));
const testNames: Readonly<Record<string, readonly string[]>> = parse(read(MAP));
const testSources = filesIn("harness", ".test.ts").flatMap((path) => read(path).split(/^ *(?=test[.(])/m));

test("the table has every exit code, and the map has the rows of the table", () => {
  expect(rows.map(({ code }) => code)).toEqual(expect.arrayContaining(Object.values(exitCodes)));
  expect(Object.keys(testNames), `update ${MAP}`).toEqual(rows.map(({ when }) => when));
});

test.each(rows)("a test asserts exit code $code for $when", ({ code, when }) => {
  const names = testNames[when] ?? [];
  const isProof = (name: string) => testSources.some((source) => source.includes(`"${name}"`) && asserts(source, code));
  expect(names).not.toEqual([]);
  expect(
    names.filter((name) => !isProof(name)),
    `if you have renamed a test, update ${MAP}`,
  ).toEqual([]);
});

test("another code, or the same number in another assertion, is no proof", () => {
  const source = "expect(code).toBe(130);\nexpect(rows.length).toBe(3);\n";
  expect([130, 1, 3].map((code) => asserts(source, code))).toEqual([true, false, false]);
});

test("no other page of the manual promises an exit code", () => {
  const pages = ["README.md", ...filesIn("docs", ".md")].filter((path) => path !== PAGE);
  const promises = pages.flatMap((path) => (read(path).match(PROMISE) ?? []).map((text) => `${path}: ${text}`));
  expect(promises, `move these promises to ${PAGE}`).toEqual([]);
});

function filesIn(folder: string, ending: string): readonly string[] {
  const names = readdirSync(join(PROJECT, folder), { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(ending)).map((name) => join(folder, name));
}

/** Whether the source of a test compares an exit code with this number, alone, first in a list, or as the field `code`. */
function asserts(source: string, code: number): boolean {
  const comparison = new RegExp(`(code|exit).*\\.to(Be|Equal)\\(\\[?\\s*${code}\\b|\\bcode: ${code}\\b`, "is");
  return (source.match(/\bexpect\(.*?;\n/gs) ?? []).some((assertion) => comparison.test(assertion));
}
