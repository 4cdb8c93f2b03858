import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";

const HARNESS = join(PROJECT, "harness");
const entries = readdirSync(HARNESS, { withFileTypes: true });

test("the map of the harness names every folder", () => {
  const map = readFileSync(join(HARNESS, "README.md"), "utf8");
  expect(entries.filter((entry) => entry.isDirectory() && !map.includes(`\`${entry.name}/\``))).toEqual([]);
});

test("no source file stands directly in the harness", () => {
  expect(entries.filter(({ name }) => /\.tsx?$/.test(name))).toEqual([]);
});
