import { mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { checkUnbuilt, dateBack, hasBuildStep, markBuilt, whyBuild } from "./built-program.ts";

const TARGET = `name: shop
start: { install: mvn package, command: "java \${port}", ready: GET / }
journeys: { smoke: { command: node smoke.mjs } }`;

afterEach(() => void vi.unstubAllEnvs());

async function builtProject() {
  const root = await temporaryFiles({ "pom.xml": "", "src/A.java": "", "src/build/a.txt": "", "target/a-1.jar": "" });
  for (const name of readdirSync(root, { recursive: true, encoding: "utf8" }))
    utimesSync(join(root, name), 0, name.endsWith(".jar") ? 2_000 : 1_000);
  writeFileSync(join(root, "shop.yaml"), TARGET);
  const target = await readTarget(join(root, "shop.yaml"));
  return { root, target, reason: () => whyBuild(target, "target/a-*.jar") };
}

test.each([
  ["src/A.java", true],
  ["src/build/a.txt", true],
  ["pom.xml", true],
  ["reports/src/B.java", true],
  ["smoke.mjs", false],
  ["out-2.txt", false],
  ["target/classes/A.class", false],
  ["reports/latest/history.ndjson", false],
])("a newer %s leads to a build: %s", async (name, isBuilt) => {
  const { root, reason } = await builtProject();
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), "new");
  expect(reason() !== null).toBe(isBuilt);
});

test.each(["src/A.java", "target/a-1.jar"])("the removal of %s leads to a build", async (name) => {
  const { root, reason } = await builtProject();
  rmSync(join(root, name));
  expect(reason()).toMatch(/^src is newer|does not exist$/);
});

test("an edit during a build leads to another build", async () => {
  const { root, reason } = await builtProject();
  dateBack(join(root, "target/a-*.jar"), 999_000);
  expect(reason()).toContain("is newer");
});

test("an edit of a package, or a variable that it reads, leads to a build", async () => {
  const { root, target, reason } = await builtProject();
  vi.stubEnv("XDG_CACHE_HOME", await temporaryFiles({}));
  const file = join(root, "node_modules/bundled/index.js");
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, "process.env.LOCK_KEYS");
  expect(reason()).toBe("bundled is newer than the program");
  markBuilt(target, join(root, "target/a-*.jar"), Date.now());
  expect(reason()).toBeNull();
  vi.stubEnv("LOCK_KEYS", "false");
  expect(reason()).toBe("the variable LOCK_KEYS changed since the last build");
  writeFileSync(file, "true");
  expect(reason()).toBe("node_modules/bundled changed since the last build");
});

test("a program without a build step is refused only if its code is newer", async () => {
  const { root, target } = await builtProject();
  const check = () => checkUnbuilt(target, "target/a-*.jar");
  writeFileSync(join(root, "src/notes.txt"), "new");
  expect(check).not.toThrow();
  writeFileSync(join(root, "src/A.java"), "new");
  expect(check).toThrow("is older than its source src/A.java");
});

test("installing packages is no build step", () => {
  const installs = [undefined, "cd 'api' && { test -d node_modules || npm ci; }", "npm ci && npm run build", "make"];
  expect(installs.map((one) => hasBuildStep(one))).toEqual([false, false, true, true]);
});
