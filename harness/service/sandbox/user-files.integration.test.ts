// @module-tag linux
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const mine = (paths: readonly string[]) => Object.fromEntries(paths.map((path) => [path, "mine"]));
const changed = (folder: string, paths: readonly string[]) =>
  paths.filter((path) => !existsSync(join(folder, path)) || readFileSync(join(folder, path), "utf8") !== "mine");

/** Runs one step with its own home folder. The step ends with an error, so that the run ends too. */
async function ran(directory: string, home: string, step: "install" | "migrate", command: string) {
  const start = { [step]: `${command}; false`, sandbox: undefined, storeProxy: false, toxiproxy: false };
  await writeTargetFolder(directory, { start, effects: undefined });
  const env = { HOME: home, XDG_CACHE_HOME: join(home, ".cache") };
  return (await idemproof(["run", "target.yaml", "--only", "retry-after-answer"], { directory, env })).stderr;
}

test.for(["migrate", "install"] as const)("%s changes no file outside the project but a cache", async (step) => {
  const kept = [".till/orders.json", ".local/share/till/events.log", ".cachet/orders", "other/yarn.txt"];
  const caches = [".cache/tool/index", ".npm/_logs/last", ".till/cache/page", ".till/server.pid"];
  const home = await temporaryFiles(mine([...kept, ...caches, ".old/orders.json"]));
  const temporary = await temporaryFiles(mine(["orders.json"]));
  const writes = [...kept, ...caches].map((path) => `echo x >>~/${path}`);
  const others = ["mv ~/.old ~/.new", "rm -rf ~/.old", `echo x >${temporary}/orders.json`];
  const stderr = await ran(await temporaryFiles(), home, step, [...writes, ...others].join("; "));
  expect(changed(home, [...kept, ...caches, ".old/orders.json"])).toEqual(caches);
  expect(changed(temporary, ["orders.json"])).toEqual([]);
  expect(stderr).toContain(`blocked a change of ${home}/.till/orders.json, which is from before this run`);
});

test("a new database outside the project is refused, and the failure names the variable that moves it", async () => {
  const home = await temporaryFiles();
  const directory = await temporaryFiles({
    "db.js": 'const path = process.env.TILL_DB ?? join(homedir(), ".till/till.db");',
  });
  const writes = "mkdir ~/.till; echo x >~/.till/till.db; echo x >~/.till/odd; echo x >~/.till/odd-journal";
  const stderr = await ran(
    directory,
    home,
    "migrate",
    `${writes}; t=$(mktemp -d); touch $t/a.db && rm -r $t && echo $((6 * 7))`,
  );
  expect(["till.db", "odd-journal"].filter((name) => existsSync(join(home, ".till", name)))).toEqual([]);
  expect(stderr).toContain(`blocked the creation of the database ${home}/.till/till.db`);
  expect(stderr).toContain('env: { TILL_DB: "${scratch}/till.db" }');
  expect(stderr).toMatch(/^\s*42$/m);
});

test("a run may change the file that an earlier run has left, until the user changes it", async () => {
  const [directory, home] = [await temporaryFiles(), await temporaryFiles()];
  const append = () => ran(directory, home, "migrate", "printf r >>~/.till-state");
  await append();
  await append();
  appendFileSync(join(home, ".till-state"), "mine");
  await append();
  expect(readFileSync(join(home, ".till-state"), "utf8")).toBe("rrmine");
});

test("install replaces what a build makes, and none of the project's data", async () => {
  const data = ["dev.sqlite", "prisma/dev.db", ".env", "orders.json", "data/orders", "uploads/photo.png"];
  const built = ["node_modules/mime-db/db.json", "dist/data.json", "package-lock.json", "src/types.ts", "db/models.go"];
  const directory = await temporaryFiles(mine([...data, ...built]));
  await ran(directory, await temporaryFiles(), "install", `rm -rf ${[...data, ...built].join(" ")} data`);
  expect(changed(directory, [...data, ...built])).toEqual(built);
});
