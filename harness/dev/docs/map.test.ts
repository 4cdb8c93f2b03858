import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";

const HARNESS = join(PROJECT, "harness");

test("the map of the harness names every room and every noun", () => {
  const map = readFileSync(join(HARNESS, "README.md"), "utf8");
  const names = readdirSync(HARNESS, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return [`\`${entry.name}/\``];
    return /(?<!\.test)\.ts$/.test(entry.name) ? [`\`${entry.name}\``] : [];
  });
  expect(names.filter((name) => !map.includes(name))).toEqual([]);
});
