import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";

const HARNESS = join(PROJECT, "harness");
const entries = readdirSync(HARNESS, { withFileTypes: true });
const map = readFileSync(join(HARNESS, "README.md"), "utf8");
/** The first column of the table of folders, from top to bottom. */
const layers: readonly string[] = map.match(/(?<=^\| `)[\w-]+(?=\/`)/gm) ?? [];

test("the map of the harness names every folder", () => {
  expect(layers.toSorted()).toEqual(entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort());
});

// The import rules cannot check this. They see only an import's text, where `../load/` may also be a subfolder.
test("no folder imports one that stands above it in the map", () => {
  const rankOf = (path: string): number => layers.indexOf(path.split(sep)[0] ?? "");
  const upward = readdirSync(HARNESS, { recursive: true, encoding: "utf8" })
    .filter((path) => /(?<!\.test)\.tsx?$/.test(path) && !path.startsWith(`dev${sep}`))
    .flatMap((path) => {
      const imports = readFileSync(join(HARNESS, path), "utf8").match(/(?<=(from |import[ (]\s*)")\.\.\/[^"]+/g) ?? [];
      return imports.filter((one) => rankOf(join(dirname(path), one)) < rankOf(path)).map((one) => `${path}: ${one}`);
    });
  expect(upward).toEqual([]);
});

test("no source file stands directly in the harness", () => {
  expect(entries.filter(({ name }) => /\.tsx?$/.test(name))).toEqual([]);
});
