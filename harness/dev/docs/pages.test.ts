import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";
import { table, text } from "./markdown.ts";
import { referencePages } from "./pages.ts";

const pages = await referencePages();

test.each(pages)("$path is up to date", async ({ path, text }) => {
  expect(await readFile(join(PROJECT, path), "utf8"), "run `npm run docs`").toBe(text);
});

test.each(pages)("$path says what each of its entries means", ({ text }) => {
  const withoutMeaning = text.split("\n").filter((line) => line === "." || line.includes("|  |"));
  expect(withoutMeaning).toEqual([]);
});

test("text shows as it was written, and only code, URLs, and placeholders are code", () => {
  expect(text("a_b *c* <d> [e] `f|g` ${port} at http://localhost, too")).toBe(
    "a\\_b \\*c\\* \\<d\\> \\[e\\] `f|g` `${port}` at `http://localhost`, too",
  );
});

test("a vertical bar does not end a cell", () => {
  expect(table(["head"], [["`a|b`"]])).toBe("| head |\n| --- |\n| `a\\|b` |");
});
