import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { git } from "./git.ts";
import { changesSince, UNREADABLE } from "./git-changes.ts";

function repository(): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "idemproof-git-")));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "api"));
  for (const name of ["a.js", "b.js"]) writeFileSync(join(root, "api", name), `// é ${name}\n`);
  for (const command of ["init -b main", "add .", "-c user.name=a -c user.email=a@example.com commit -m first"])
    git(root, command.split(" "));
  writeFileSync(join(root, "api/a.js"), "pay();\n");
  return root;
}

test("a file with only a new date is unchanged, and the user's index stays as it is", () => {
  const root = repository();
  utimesSync(join(root, "api/b.js"), 1, 1);
  const index = readFileSync(join(root, ".git/index"));
  expect(changesSince("main", root).changed).toEqual(["api/a.js"]);
  expect(readFileSync(join(root, ".git/index"))).toEqual(index);
});

test("the variables of a Git hook do not make a subfolder the root", () => {
  const root = repository();
  vi.stubEnv("GIT_DIR", join(root, ".git"));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(changesSince("main", join(root, "api"))).toMatchObject({ root, changed: ["api/a.js"] });
});

test("each changed file has its old text, and a huge one is not read", () => {
  const root = repository();
  writeFileSync(join(root, "api/b.js"), "x".repeat(3_000_000));
  const { textOf, oldTextOf } = changesSince("main", root);
  expect(["api/a.js", "api/b.js", "api/c.js"].map(oldTextOf)).toEqual(["// é a.js\n", "// é b.js\n", undefined]);
  expect(textOf("api/b.js")).toBe(UNREADABLE);
});

test("a refusal names the flag that the user has typed", () => {
  expect(() => changesSince("next", repository(), "--against")).toThrow("--against: found no branch");
});

test.each(["--assume-unchanged", "--skip-worktree"])("an edit counts although its file is marked %s", (mark) => {
  const root = repository();
  git(root, ["update-index", mark, "api/a.js", "api/b.js"]);
  expect(changesSince("main", root).changed).toEqual(["api/a.js"]);
});

test("a partial clone fetches only the files that have changed", () => {
  const origin = repository();
  git(origin, ["config", "uploadpack.allowFilter", "true"]);
  git(origin, "-c user.name=a -c user.email=a@example.com commit -am second".split(" "));
  git(origin, ["clone", "--filter=blob:none", "--sparse", `file://${origin}`, "clone"]);
  const root = join(origin, "clone");
  const { changed, oldTextOf } = changesSince("HEAD~", root);
  expect([changed, oldTextOf("api/a.js")]).toEqual([["api/a.js"], "// é a.js\n"]);
  const missing = git(root, ["rev-list", "--objects", "--missing=print", "HEAD"]).stdout.match(/^\?.*/gm);
  expect(missing).toEqual([`?${git(root, ["rev-parse", "HEAD:api/b.js"]).stdout.trim()}`]);
});
