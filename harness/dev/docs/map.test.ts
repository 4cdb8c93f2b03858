import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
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

test("no source file stands directly in the harness", () => {
  expect(entries.filter(({ name }) => /\.tsx?$/.test(name))).toEqual([]);
});
