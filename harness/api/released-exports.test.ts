/** The exports of earlier releases must remain, because users' programs import them. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import * as api from "./index.ts";

const textOf = (...path: readonly string[]): string => readFileSync(join(...path), "utf8");
const RELEASES = ["2ce031bd", "87ffe7fe", "e2d76d39", "b8c462a7", "e88784bf", "7ec009f5", "e3d817d5", "914c096d"].map(
  (commit) => [commit, JSON.parse(textOf(FIXTURES, commit, "exports.json"))],
);

test.each(RELEASES)("the API has every value and type that %s exported", (_, released) => {
  expect(Object.keys(api)).toEqual(expect.arrayContaining(released.values));
  const lists = textOf(import.meta.dirname, "index.d.ts").match(/^export type \{[^}]*\}/gm);
  expect(lists?.join().match(/\w+/g)).toEqual(expect.arrayContaining(released.types));
});

test.each(RELEASES)("the package has every entry point and npm script of %s", (_, released) => {
  const { exports, bin, scripts } = JSON.parse(textOf(PROJECT, "package.json"));
  expect({ exports, bin }).toMatchObject({ exports: released.paths, bin: released.bin });
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining(released.scripts));
  const files = JSON.stringify(released.paths).match(/\.\/dist\/[^"*]+\.[jt]s/g) ?? [];
  expect(files.filter((file) => !existsSync(join(PROJECT, file)))).toEqual([]);
});
