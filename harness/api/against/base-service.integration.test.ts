// @module-tag git
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { pullRequest } from "../../dev/testing/pull-request.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { git } from "../../journeys/changes/git.ts";
import type { Target } from "../../model/target/target.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { serviceDirectory } from "../../service/sandbox/copy-extent.ts";
import { runStep } from "../../service/start/start-step.ts";
import { targetCommand } from "../../service/start/target-command.ts";
import { readTarget } from "../../target-file/target-file.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { BaseService } from "./base-service.ts";

const says = (text: string) => `console.log("says", ${text}); setInterval(() => {}, 1000);`;
const PYTHON_MAIN = 'import time\nfrom shop.routes.tips import WORD\nprint("says", WORD, flush=True)\ntime.sleep(999)';
const IGNORED = { ".gitignore": "node_modules\ndist\n" };

/** Starts the base as a replica, and returns the word that it prints. */
async function wordOfBase(part: { readonly target: Target }, see = (_: Target): unknown => 0): Promise<string> {
  const logs = await temporaryFiles();
  const options = { logs, signal: new AbortController().signal, onStep: () => undefined };
  await using service = new BaseService(part as TargetPart, "main", options);
  return await service.run(async (base) => {
    see(base);
    await using reaper = new Reaper();
    const start = { ...(base.file.start as NonNullable<typeof base.file.start>), env: {} };
    const given = { start, directory: serviceDirectory(base), secrets: [] };
    await runStep(reaper, { ...given, ...options, names: {} }, "prepare", start.prepare);
    const command = targetCommand(given, start.command ?? "", {}, join(await temporaryFiles(), "replica.log"));
    const { log } = await reaper.start({ ...command, sender: { replica: 0 } });
    await expect.poll(() => readFileSync(log, "utf8"), { timeout: 60_000 }).toMatch(/says \w+\n/);
    return /says (\w+)/.exec(readFileSync(log, "utf8"))?.[1] ?? "";
  });
}

const refusal = (text: string) => ({ code: "unavailable", message: expect.stringContaining(text) });

function setVariable(name: string, value: string): void {
  vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.each(["sh start.sh", "npm start", "NODE_OPTIONS= node server.js"])(
  "`%s` runs the base's code",
  async (command) => {
    const files = {
      "server.js": says('"base"'),
      "start.sh": "node server.js; true",
      "package.json": JSON.stringify({ name: "shop", scripts: { start: "node server.js" } }),
    };
    const request = await pullRequest(files, { command });
    request.write({ "server.js": says('"branch"') });
    expect(await wordOfBase(request)).toBe("base");
  },
);

test("the base gets its own version of a folder into which the branch was copied", async () => {
  const release = await temporaryFiles({ "server.js": says('"branch"') });
  setVariable("RELEASE", release);
  const request = await pullRequest({ "src/server.js": says('"base"') }, { command: 'node "$RELEASE/server.js"' });
  request.write({ "src/server.js": says('"branch"') });
  expect(await wordOfBase(request)).toBe("base");
  expect(readFileSync(join(release, "server.js"), "utf8")).toContain("branch");
});

test.each([
  ["as the service", (path: string) => ({ command: `node ${path}` })],
  ["through its own file", () => ({})],
  [
    "in a step",
    (path: string) => ({ command: "node other.js", prepare: `node -e 'require("${path}"); process.exit()'` }),
  ],
])("the base is refused if it runs a bundle from outside %s", async (_, startOf) => {
  const bundle = join(await temporaryFiles({ "bundle.js": says('"branch"') }), "bundle.js");
  const files = { "server.js": `require("${bundle}");`, "other.js": says('"base"'), "word.ts": "base" };
  const request = await pullRequest(files, startOf(bundle));
  request.write({ "word.ts": "branch" });
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal(bundle));
});

test("the base is refused if an ES module imports the user's changed file", async () => {
  const request = await pullRequest({ "word.mjs": 'export default "base";' }, { command: "node server.mjs" });
  request.write({ "server.mjs": `import word from "${request.root}/word.mjs"; ${says("word")}` });
  request.commit();
  request.write({ "word.mjs": 'export default "branch";' });
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal("the branch's word.mjs"));
});

test("the base is refused if its service loads a changed file that it got with the test", async () => {
  const files = { "smoke.mjs": 'import "./test/word.js";', "test/word.js": 'module.exports = "base";' };
  const request = await pullRequest({ ...files, "server.js": says('require(["./test", "word.js"].join("/"))') });
  request.write({ "test/word.js": 'module.exports = "branch";' });
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal("test/word.js, which it got with the test"));
});

test("the base sends the keys of its calls where its own target file says", async () => {
  const request = await pullRequest({ "server.js": says('"base"') });
  const path = join(request.root, "target.yaml");
  const file = JSON.parse(readFileSync(path, "utf8"));
  const start = { ...file.start, env: { ...file.start.env, BANK: "${dependency.bank}" } };
  const keyedBy = (header: string) =>
    JSON.stringify({ ...file, start, dependencies: { bank: { key: { header }, respond: { "POST /payouts": {} } } } });
  request.write({ "target.yaml": keyedBy("Idempotency-Key") });
  request.commit();
  request.write({ "target.yaml": keyedBy("X-Request-Id") });
  const part = { target: await readTarget(path), source: { kind: "file", path } } as TargetPart;
  let key: unknown;
  await wordOfBase(part, ({ file }) => (key = file.dependencies?.["bank"]?.key));
  expect(key).toMatchObject({ header: "Idempotency-Key" });
});

test("the base builds its own version of a package that pnpm has copied, also for the packages that use it", async () => {
  const files = {
    ...IGNORED,
    "package.json": JSON.stringify({ name: "shop", dependencies: { words: "file:words" } }),
    "server.js": says('require("user")'),
    "words/package.json": JSON.stringify({ name: "words", main: "dist/index.js" }),
    "words/word.txt": "base",
  };
  const install = `mkdir -p words/dist && echo "module.exports = '$(cat words/word.txt)'" > words/dist/index.js`;
  const request = await pullRequest(files, { install });
  const store = "node_modules/.pnpm/words@file+words/node_modules";
  request.write({
    "words/word.txt": "branch",
    [`${store}/words/package.json`]: files["words/package.json"],
    [`${store}/words/dist/index.js`]: 'module.exports = "branch";',
    [`${store}/user/index.js`]: 'module.exports = require("words");',
  });
  symlinkSync(`../${store}/user`, join(request.root, "node_modules/user"));
  expect(await wordOfBase(request)).toBe("base");
  expect(readFileSync(join(request.root, store, "words/dist/index.js"), "utf8")).toContain("branch");
});

test("the base gets its own patch of a package", async () => {
  const [file, line] = ["node_modules/words/index.js", (word: string) => `module.exports = "${word}";\n`];
  const patchOf = (word: string) =>
    `diff --git a/${file} b/${file}\n--- a/${file}\n+++ b/${file}\n@@ -1 +1 @@\n-${line("plain")}+${line(word)}`;
  const files = { ...IGNORED, "server.js": says('require("words")'), "patches/words+1.patch": patchOf("base") };
  const request = await pullRequest(files);
  request.write({ "patches/words+1.patch": patchOf("branch"), [file]: line("branch") });
  expect(await wordOfBase(request)).toBe("base");
  expect(readFileSync(join(request.root, file), "utf8")).toBe(line("branch"));
});

/** `routes` has no `__init__.py`, and the environment lies outside the project. */
async function pythonRequest(command: string) {
  const venv = await temporaryFiles();
  execFileSync("python3", ["-m", "venv", "--without-pip", venv]);
  const site = execFileSync(join(venv, "bin/python"), ["-c", "import site; print(site.getsitepackages()[0], end='')"]);
  setVariable("PATH", `${venv}/bin:${process.env["PATH"]}`);
  const files = {
    "src/shop/main.py": PYTHON_MAIN,
    "src/shop/routes/tips.py": 'WORD = "base"',
    "start.sh": "PYTHONPATH=lib exec python -m shop.main",
  };
  const request = await pullRequest(files, { command });
  request.write({ "src/shop/routes/tips.py": 'WORD = "branch"' });
  return { ...request, site: String(site), source: join(request.root, "src") };
}

test.each([
  ["an editable install", "python -m shop.main"],
  ["an editable install", "PYTHONPATH=lib python -m shop.main"],
  ["a copy", "python -m shop.main"],
])("with %s, `%s` imports the base's package", { tags: "python" }, async (kind, command) => {
  const { site, source, ...request } = await pythonRequest(command);
  if (kind === "a copy") cpSync(source, site, { recursive: true });
  else writeFileSync(join(site, "shop.pth"), source);
  expect(await wordOfBase(request)).toBe("base");
});

test("the base is refused if a script hides its Python packages", { tags: ["python", "linux"] }, async () => {
  const { site, source, ...request } = await pythonRequest("sh start.sh");
  writeFileSync(join(site, "shop.pth"), source);
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal("PYTHONPATH"));
});

test("the base is refused if Python imports the user's changed file", { tags: "python" }, async () => {
  const { source, ...request } = await pythonRequest("python start.py");
  request.write({ "start.py": `import sys\nsys.path.insert(0, "${source}")\nimport shop.main` });
  git(request.root, ["add", "start.py"]);
  git(request.root, "-c user.name=a -c user.email=a@example.com commit -m start".split(" "));
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal("the branch's src/shop/routes/tips.py"));
});

test("a Go program counts only if the base has built it", { tags: "go" }, async () => {
  const main = (word: string) =>
    `package main\nimport "time"\nfunc main() { println("says ${word}"); time.Sleep(time.Hour) }`;
  const files = { ...IGNORED, "go.mod": "module example.com/shop\n", "main.go": main("base") };
  const program = join(await temporaryFiles(), "shop");
  const launcher = `require("child_process").spawn("${program}", { stdio: "inherit" });`;
  const outside = await pullRequest({ ...files, "server.js": launcher });
  outside.write({ "main.go": main("branch") });
  execFileSync("go", ["build", "-o", program], { cwd: outside.root });
  await expect(wordOfBase(outside)).rejects.toMatchObject(refusal(program));
  const inside = await pullRequest(files, { install: "go build -o dist/shop", command: "dist/shop" });
  inside.write({ "main.go": main("branch") });
  expect(await wordOfBase(inside)).toBe("base");
});

test("the base is refused if its service is an unknown program", async () => {
  const request = await pullRequest({ "main.rs": "base" }, { command: "echo says nothing; exec sleep 999" });
  request.write({ "main.rs": "branch" });
  await expect(wordOfBase(request)).rejects.toMatchObject(refusal("ran no code of the base"));
});

test("a JAR counts only if the base has built it", { tags: ["maven", "linux"] }, async () => {
  const main = (word: string) =>
    `package shop; public class Main { public static void main(String[] all) throws Exception { System.out.println("says ${word}"); Thread.sleep(999000); } }`;
  const files = { ...IGNORED, "src/Main.java": main("base") };
  const build = (jar: string) => `javac -d dist/classes src/Main.java && jar cfe ${jar} shop.Main -C dist/classes .`;
  const jar = join(await temporaryFiles(), "shop.jar");
  const outside = await pullRequest(files, { command: `java -jar ${jar}` });
  outside.write({ "src/Main.java": main("branch") });
  execFileSync("sh", ["-c", build(jar)], { cwd: outside.root });
  await expect(wordOfBase(outside)).rejects.toMatchObject(refusal(jar));
  const inside = await pullRequest(files, { install: build("dist/shop.jar"), command: "java -jar dist/shop.jar" });
  inside.write({ "src/Main.java": main("branch") });
  expect(await wordOfBase(inside)).toBe("base");
});
