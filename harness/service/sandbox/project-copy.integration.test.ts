import { execSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { Environment } from "../environment.ts";
import { probeDirectory } from "../running-target.ts";
import { Preparation } from "../start/preparation.ts";
import { pathOf } from "../stores/sqlite/access.ts";
import { extentOf } from "./copy-extent.ts";
import { planOf } from "./copy-plan.ts";

const WRITES_BESIDE = 'require("fs").writeFileSync(__dirname + "/store.json", "reset");';
const WITHOUT_SANDBOX = {
  NODE_OPTIONS: `--import ${join(import.meta.dirname, "../../dev/testing/without-sandbox.js")}`,
};
const RUN = ["run", "target.yaml", "--quick", "--only", "retry-after-answer"];

const shell = (cwd: string, command: string) => execSync(command, { cwd, encoding: "utf8" });
const stateOf = (folder: string) => shell(folder, "ls -lAR; find . -type f -exec cksum {} +");

async function opened(folder: string, preparation = new Preparation()) {
  const fixed = {
    stores: [],
    secrets: [],
    usesLinks: false,
    signal: new AbortController().signal,
    onStep: () => undefined,
  };
  return Environment.open(await readTarget(folder), {
    ...fixed,
    stage: "calm",
    preparation,
    logs: await temporaryFiles(),
  });
}

function textIn({ target }: Environment, path: string): string {
  return readFileSync(join(target.folder?.path ?? "", path), "utf8");
}

test("each environment has its own copy of a workspace, with the result of one migration", async () => {
  const root = await temporaryFiles({
    "package.json": "{}",
    "migrate.js": `require("@shop/db"); require("dependency"); ${WRITES_BESIDE}`,
    "db/index.js": WRITES_BESIDE,
    "db/store.json": "mine",
    "api/uploads/photo": "mine",
    "node_modules/dependency/index.js": "",
    "node_modules/.cache/built": "mine",
  });
  shell(
    root,
    `mkdir node_modules/@shop && ln -s ../../db node_modules/@shop/db && ln -s ${root}/api/uploads api/public`,
  );
  const migrate =
    "node ../migrate.js && rm public/photo && echo $$ >pid && mkdir -p ../node_modules/.cache && echo >../node_modules/.cache/built";
  const folder = await writeTargetFolder(join(root, "api"), { start: { migrate, sandbox: true } });
  const [before, preparation, roots] = [stateOf(root), new Preparation(), new Set<string>()];
  {
    await using first = await opened(folder, preparation);
    await using second = await opened(folder, preparation);
    for (const one of [first, second]) {
      roots.add(one.target.folder?.copy?.root ?? root);
      expect([textIn(one, "../db/store.json"), textIn(one, "../store.json")]).toEqual(["reset", "reset"]);
      expect(() => textIn(one, "uploads/photo")).toThrow("ENOENT");
    }
    const probe = { directory: probeDirectory(folder, second.target), names: {} };
    for (const path of ["pid", join(folder, "pid")])
      expect(pathOf(`sqlite://${path}`, probe)).toBe(`${second.target.folder?.path}/pid`);
    expect(textIn(second, "pid")).toBe(textIn(first, "pid"));
  }
  expect([...roots].map(existsSync)).toEqual([false, false]);
  expect(stateOf(root)).toBe(before);
});

test("the scripts and editable installs of a virtual environment lead into the copy", async () => {
  const root = await temporaryFiles({ "src/shop.py": 'open(__file__ + ".json", "w").write("reset")' });
  shell(root, `python3 -m venv --without-pip .venv && cd .venv/lib/*/site-packages && echo ${root}/src >shop.pth`);
  shell(root, `printf '#!${root}/.venv/bin/python\\nimport shop' >.venv/bin/reset && chmod +x .venv/bin/reset`);
  await using environment = await opened(
    await writeTargetFolder(root, { start: { prepare: ".venv/bin/reset", sandbox: true } }),
  );
  expect(textIn(environment, "src/shop.py.json")).toBe("reset");
  expect(existsSync(join(root, "src/shop.py.json"))).toBe(false);
});

test("no absolute path or link changes an original, and the failure has the user's paths", {
  tags: "linux",
}, async () => {
  const root = await temporaryFiles({
    "app/a": "",
    "app/big/b": "",
    "app/node_modules/p/c": "",
    "disk/d": "",
    "other/e": "",
  });
  const app = join(root, "app");
  shell(app, "mkdir empty && ln -s ../disk uploads && ln -s ../disk/later dangling");
  const changes = [
    ...[`${app}/a`, `${app}/new`, "big/b", "node_modules/p/c", "uploads/new", "dangling", `${root}/other/e`].map(
      (path) => `echo x >${path}`,
    ),
    ...[`rm -r ${app}/empty`, `mkdir ${app}/folder`, `chmod 0 ${app}/a`, `mv ${app} moved`, `ln -s a ${app}/link`],
    `ln ${app}/a hard && echo x >hard`,
    "rm uploads/*",
  ];
  const prepare = `${changes.join("; ")}; mkdir -p ${app}/empty && echo "in $(pwd)"; false`;
  await writeTargetFolder(app, { start: { prepare, toxiproxy: false, storeProxy: false, sandbox: { link: ["big"] } } });
  const before = stateOf(root);
  const { code, stderr } = await idemproof(RUN.with(1, app), { directory: await temporaryFiles() });
  expect([code, stateOf(root)]).toEqual([2, before]);
  expect(stderr).toContain(`in ${app}\n`);
  expect(stderr).toContain(`blocked a change of ${app}/a, which is outside the run's copy`);
  expect(stderr).toContain('sandbox: { copy: ["./node_modules/p"] }');
});

test("without a sandbox, a project runs in its copy unless a path leads to an original", {
  tags: "linux",
}, async () => {
  const directory = await temporaryFiles({ "uploads/photo": "mine" });
  const ran = async (prepare: string) => {
    await writeTargetFolder(directory, { start: { prepare, sandbox: true } });
    return idemproof(RUN, { directory, env: WITHOUT_SANDBOX });
  };
  expect((await ran("rm -r uploads")).code).toBe(0);
  expect((await ran(`rm -r ${directory}/uploads`)).stderr).toContain("could write to ./uploads");
  expect(existsSync(join(directory, "uploads/photo"))).toBe(true);
});

test("a project above the limit gets the line that brings it below", async () => {
  const root = await temporaryFiles({ "videos/a": "", "videos/b": "", "videos/c": "" });
  const planned = async (sandbox: unknown) =>
    planOf(extentOf(await readTarget(await writeTargetFolder(root, { start: { sandbox } }))), {
      files: 3,
      bytes: 2 ** 30,
    });
  await expect(planned(true)).rejects.toThrow(/more than 3 files or 1 GiB.*sandbox: \{ link: \["\.\/videos"\] \}/);
  expect((await planned({ link: ["./videos"] })).files).toBe(1);
});
