import { appendFileSync, mkdirSync, readFileSync, statSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { beginFingerprint } from "./fingerprint.ts";

const SITE = "lib/python3.12/site-packages";

interface Layout {
  readonly command?: string;
  /** `$TOP` stands for the folder that holds the project `shop`. A text that begins with `->` makes a link. */
  readonly files?: Readonly<Record<string, string>>;
  readonly shell?: Readonly<Record<string, string>>;
}

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

async function project({ command = "node server.mjs", files = {}, shell = {} }: Layout, edited: string) {
  const top = await temporaryFiles({});
  const start = { command: `${command} \${port}`, ready: "GET /" };
  const target = JSON.stringify({ name: "shop", start, journeys: { smoke: { command: "true" } } });
  const all = { "shop/target.yaml": target, "shop/server.mjs": "", [edited]: "one", ...files };
  for (const [name, given] of Object.entries(all)) {
    const [path, text] = [join(top, name), given.replaceAll("$TOP", top)];
    mkdirSync(dirname(path), { recursive: true });
    if (text.startsWith("->")) symlinkSync(text.slice(2), path);
    else writeFileSync(path, text, { mode: 0o755 });
  }
  for (const [name, value] of Object.entries(shell)) vi.stubEnv(name, value.replaceAll("$TOP", top));
  const read = await readTarget(join(top, "shop/target.yaml"));
  const take = () => beginFingerprint(read, { salt: "" })();
  const { fingerprint } = take();
  return { path: join(top, edited), changes: () => take().changesSince(fingerprint) };
}

const onPath = (folder: string) => ({ PATH: `$TOP/${folder}:${process.env["PATH"]}` });
const VENV = {
  "env/pyvenv.cfg": "home = /usr/bin",
  "env/bin/python": "",
  "env/bin/gunicorn": "#!$TOP/env/bin/python\n",
};

test.each<[string, Layout]>([
  ["shop/node_modules/indirect/index.js", {}],
  ["shop/node_modules/.pnpm/a@1/node_modules/a/index.js", {}],
  ["shop/apps/api/node_modules/@scope/a/index.js", {}],
  ["node_modules/hoisted/index.js", {}],
  ["linked/index.js", { files: { "shop/node_modules/linked": "->../../linked" } }],
  ["far/node_modules/a/index.js", { files: { "shop/node_modules/b": "->$TOP/far/b", "far/b/index.js": "" } }],
  [`shop/.venv/${SITE}/indirect/a.py`, { files: { "shop/.venv/pyvenv.cfg": "" } }],
  [`env/${SITE}/indirect/a.py`, { command: "gunicorn app", files: VENV, shell: onPath("env/bin") }],
  [`env/${SITE}/indirect/a.py`, { command: "$TOP/env/bin/python app.py", files: VENV }],
  [
    `env/${SITE}/a.py`,
    { command: "poetry run app", files: { "bin/poetry": "#!/bin/sh\necho $TOP/env" }, shell: onPath("bin") },
  ],
  [
    `own/${SITE}/a.py`,
    { command: "python3 app.py", files: { "bin/python3": `#!/bin/sh\necho $TOP/own/${SITE}` }, shell: onPath("bin") },
  ],
  ["src/money/__init__.py", { files: { "shop/.venv/pyvenv.cfg": "", [`shop/.venv/${SITE}/money.pth`]: "$TOP/src" } }],
  ["library/a.py", { shell: { PYTHONPATH: "$TOP/library" } }],
  ["bin/shop-server", { command: "shop-server", shell: onPath("bin") }],
  ["bin/shop-server", { command: "sh start.sh", files: { "shop/start.sh": "exec shop-server" }, shell: onPath("bin") }],
  [
    "bin/shop-server",
    {
      command: "npm start",
      files: { "shop/package.json": '{"scripts":{"start":"shop-server"}}' },
      shell: onPath("bin"),
    },
  ],
  ["bin/pricing", { files: { "shop/server.mjs": 'execFileSync("pricing")' }, shell: onPath("bin") }],
  ["tools/part.js", { command: "node $TOP/tools/main.js", files: { "tools/main.js": "" } }],
  ["shared/money.js", { files: { "shop/src/a.js": 'require("../../shared/money")' } }],
  ["data/rates.json", { files: { "shop/server.mjs": 'readFileSync("$TOP/data/rates.json")' } }],
  ["data/rates.json", { files: { "shop/server.mjs": "process.env.RATES" }, shell: { RATES: "$TOP/data/rates.json" } }],
  ["library/money.go", { files: { "shop/go.mod": "replace money => $TOP/library" } }],
  ["settings/shop.env", { shell: { SETTINGS: "$TOP/settings/shop.env" } }],
  [".env", {}],
])("an edit of %s changes the fingerprint (layout %#)", async (edited, layout) => {
  const { path, changes } = await project(layout, edited);
  expect(changes()).toEqual([]);
  appendFileSync(path, " ");
  expect(changes()).toHaveLength(1);
});

test.each<[string, Layout]>([
  ["shop/node_modules/.cache/a.json", {}],
  [`shop/.venv/${SITE}/a/__pycache__/a.pyc`, { files: { "shop/.venv/pyvenv.cfg": "" } }],
  ["other/server.mjs", {}],
  ["uploads/a.png", { files: { "shop/server.mjs": 'const UPLOADS = "$TOP/uploads"' } }],
  ["notes.txt", { command: "node server.mjs $TOP/rates.json", files: { "rates.json": "" } }],
])("an edit of %s leaves the fingerprint", async (edited, layout) => {
  const { path, changes } = await project(layout, edited);
  appendFileSync(path, " ");
  expect(changes()).toEqual([]);
});

test("a cached digest ends with an edit that keeps the size and the time, and a new install of the same files counts as none", async () => {
  // Digests are cached only for files that are some seconds old.
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 60_000 });
  const { path, changes } = await project({}, "shop/node_modules/a/index.js");
  const { atime, mtime } = statSync(path);
  writeFileSync(path, readFileSync(path));
  expect(changes()).toEqual([]);
  writeFileSync(path, "uno");
  utimesSync(path, atime, mtime);
  expect(changes()).toEqual(["node_modules/a"]);
});
