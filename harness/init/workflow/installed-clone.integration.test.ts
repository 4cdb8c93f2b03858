// @module-tag git
import { execFileSync } from "node:child_process";
import { readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { CiProject } from "./ci-project.ts";
import { installedCloneOf, publicUrlOf, replaceClone } from "./installed-clone.ts";
import { writeWorkflow } from "./write-workflow.ts";

const REMOTE = "https://git.example.com/idemproof.git";
const AUTHOR = ["-c", "user.name=a", "-c", "user.email=a@example.com"];

/** A clone of a small package with our name, and a project. Git finds `REMOTE` in the folder `moved`. */
async function folders(projectFiles: Readonly<Record<string, string>> = {}) {
  const root = await temporaryFiles({
    "clone/package.json": '{ "name": "idemproof", "version": "1.0.0" }',
    "shop/.git/HEAD": "",
    "shop/package.json": "{}",
    ...projectFiles,
  });
  const env = {
    ...process.env,
    GIT_CONFIG_COUNT: "1",
    GIT_CONFIG_KEY_0: `url.file://${root}/moved.insteadOf`,
    GIT_CONFIG_VALUE_0: REMOTE,
    npm_config_cache: join(root, "cache"),
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
  };
  const run = (folder: string, program: string, ...words: readonly string[]): string =>
    execFileSync(program, words, { cwd: join(root, folder), env, encoding: "utf8", stdio: "pipe" }).trim();
  const git = (...words: readonly string[]): string => run("clone", "git", ...AUTHOR, ...words);
  git("init", "--quiet");
  git("add", "--all");
  git("commit", "--message", "First");
  return {
    root,
    run,
    git,
    install: (folder: string) => run(folder, "npm", "install", "-D", "--allow-git=all", `git+file://${root}/clone`),
    /** Installs as CI does, which lacks the clone. */
    installInCi(): unknown {
      renameSync(join(root, "clone"), join(root, "moved"));
      for (const folder of ["cache", "shop/node_modules"]) rmSync(join(root, folder), { recursive: true });
      run("shop", "npm", "ci", "--allow-git=all");
      return JSON.parse(readFileSync(join(root, "shop/node_modules/idemproof/package.json"), "utf8")).version;
    },
  };
}

test("after an install from a clone, CI installs the same commit from its remote, and needs no archive", async () => {
  const { root, git, install, installInCi } = await folders();
  git("remote", "add", "origin", REMOTE);
  git("update-ref", "refs/remotes/origin/main", "HEAD");
  const url = `git+${REMOTE}#${git("rev-parse", "HEAD")}`;
  install("shop");
  const project = new CiProject(join(root, "shop"), "target.yaml", "start: {}");
  const notes = (await writeWorkflow(project)).join("\n");
  expect(notes).toContain(url);
  expect(notes).not.toContain(".tgz");
  expect(project.read(".github/workflows/idemproof.yml")).toContain("npm ci --allow-git=all");
  expect(project.read("package.json") + project.read("package-lock.json")).not.toContain("file:");
  expect(installInCi()).toBe("1.0.0");
});

test("an archive replaces a clone without a remote, also in a workspace, and needs no second install", async () => {
  const { root, run, install, installInCi } = await folders({
    "shop/package.json": '{ "workspaces": ["api"] }',
    "shop/api/package.json": '{ "name": "api" }',
  });
  install("shop/api");
  const project = new CiProject(join(root, "shop/api"), "target.yaml", "start: {}");
  expect(installedCloneOf(project)).toMatch(/^git\+file:/);
  run("clone", "npm", "pack", "--pack-destination", "../shop");
  replaceClone(project, { archive: join(root, "shop/idemproof-1.0.0.tgz") });
  expect(project.read("package.json")).toContain('"file:../idemproof-1.0.0.tgz"');
  expect(installInCi()).toBe("1.0.0");
});

test.each([
  [REMOTE, false],
  ["https://me:secret@git.example.com/idemproof.git", true],
  ["git@git.example.com:idemproof.git", true],
  ["/other/clone", true],
])("CI cannot use the remote %s (it has the commit: %s)", async (remote, isPushed) => {
  const { root, git } = await folders();
  git("remote", "add", "origin", remote);
  git("update-ref", "refs/remotes/origin/main", "HEAD");
  if (!isPushed) git("commit", "--allow-empty", "--message", "Second");
  expect(publicUrlOf(`git+file://${root}/clone#${git("rev-parse", "HEAD")}`)).toBeUndefined();
});
