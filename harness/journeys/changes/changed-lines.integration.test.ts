// @module-tag git
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { changedLinesIn } from "./changed-lines.ts";
import { changesSince } from "./git-changes.ts";

test("added and edited lines are changed, and those that only moved or were indented are not", async () => {
  const old = "a\nb\nc\nd\ne\nf\n";
  const root = await temporaryFiles({ "[id].js": old, "same.js": old });
  for (const words of ["init --quiet", "add --all", "-c user.name=a -c user.email=a@example.com commit --message base"])
    execFileSync("git", words.split(" "), { cwd: root });
  writeFileSync(join(root, "[id].js"), "new\na\n  b\nd\nE\nF\n");
  writeFileSync(join(root, "new.js"), old);
  const isChanged = changedLinesIn(changesSince("HEAD", root));
  const linesIn = (file: string) => [1, 2, 3, 4, 5, 6].filter((line) => isChanged({ file, line }));
  expect(["[id].js", "same.js", "new.js"].map(linesIn)).toEqual([[1, 5, 6], [], [1, 2, 3, 4, 5, 6]]);
});
