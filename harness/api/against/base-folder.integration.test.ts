// @module-tag git
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { pullRequest } from "../../dev/testing/pull-request.ts";
import { git } from "../../journeys/changes/git.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { BaseFolder } from "./base-folder.ts";
import { changedLocks } from "./base-packages.ts";

async function baseOf({ target, changes }: Awaited<ReturnType<typeof pullRequest>>) {
  const reaper = new Reaper();
  onTestFinished(() => reaper[Symbol.asyncDispose]());
  const options = { signal: new AbortController().signal, onStep: () => undefined };
  const folder = await BaseFolder.make(reaper, target, { changes: changes(), kept: [] }, options);
  return { folder, has: (file: string) => existsSync(join(folder.root, file)) };
}

test("the base lacks a folder that the branch adds", async () => {
  const request = await pullRequest({ "migrations/1/up.sql": "a" });
  request.write({ "migrations/2/sql/up.sql": "b", "migrations/2/note.md": "c" });
  const { has } = await baseOf(request);
  expect(["migrations/1/up.sql", "migrations/2"].map(has)).toEqual([true, false]);
});

test("the base keeps ignored settings in any folder, and no build result", async () => {
  const ignored = "*.pem\nconfig/local.json\ninstance/\ndist/\nlib/\nstubs/\n";
  const request = await pullRequest({ ".gitignore": ignored, "src/rates.json": "1" });
  const kept = { "certs/dev.pem": "a", "config/local.json": "{}", "instance/config.py": "DEBUG = True" };
  const removed = {
    "instance/shop.db": "rows",
    "instance/rates.json": "2",
    "dist/routes.json": "{}",
    "lib/index.js": "",
    "lib/routes.json": "{}",
    "stubs/orders.py": "def add(): pass",
  };
  request.write({ ...kept, ...removed, "src/rates.json": "2" });
  const { has } = await baseOf(request);
  expect(Object.keys({ ...kept, ...removed }).filter(has)).toEqual(Object.keys(kept));
});

test("a file that LFS cannot download stays a pointer", async () => {
  const pointer = "version https://git-lfs.github.com/spec/v1\n";
  const request = await pullRequest({ ".gitattributes": "*.png filter=lfs\n", "logo.png": pointer, "a.js": "old" });
  for (const setting of ["clean cat", "smudge false", "required true"])
    git(request.root, `config filter.lfs.${setting}`.split(" "));
  request.write({ "logo.png": "new", "a.js": "new" });
  const { folder } = await baseOf(request);
  expect([folder.pointers, readFileSync(join(folder.root, "a.js"), "utf8")]).toEqual([["logo.png"], "old"]);
});

test("the base has a changed file whose name is not UTF-8", { tags: "linux" }, async () => {
  const request = await pullRequest({});
  const pathIn = (root: string) => Buffer.concat([Buffer.from(root), Buffer.from("/caf\xe9.txt", "latin1")]);
  writeFileSync(pathIn(request.root), "old");
  request.commit();
  writeFileSync(pathIn(request.root), "new");
  expect(readFileSync(pathIn((await baseOf(request)).folder.root), "utf8")).toBe("old");
});

test("a lock file that the base lacks never leads to npm ci", async () => {
  const { root, target, write, changes } = await pullRequest({ "package.json": "{}" });
  const commands = () => changedLocks(target, changes()).map(({ command }) => command?.split(" ")[1]);
  write({ "package-lock.json": "{}" });
  expect(commands()).toEqual([]);
  write({ "package.json": '{ "dependencies": {} }' });
  expect(commands()).toEqual(["install"]);
  git(root, ["add", "package-lock.json"]);
  expect(commands()).toEqual(["install"]);
});
