import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { idemproof, PROJECT, runProcess } from "./testing/command.ts";
import { temporaryFiles } from "./testing/temporary-files.ts";

const printing = (text: string) => `export {}; declare const console: { log: Function }; console.log("${text}");`;

test("the build keeps a current dist, and never a stale one", async () => {
  const directory = await temporaryFiles({
    "tsconfig.json": JSON.stringify({ compilerOptions: { rootDir: ".", outDir: "dist", lib: ["es5"], types: [] } }),
    "harness/cli/main.ts": 'import "./start.js";',
    "harness/cli/start.ts": printing("first"),
    "harness/load/judging/judge-worker.ts": 'import "./judge-loop.js";',
    "harness/load/judging/judge-loop.ts": printing("judge"),
    "package.json": '{ "type": "module" }',
    "scenarios/old.ts": "export {};",
    "targets/README.md": "",
  });
  const env = { PATH: `${join(PROJECT, "node_modules", ".bin")}:${process.env["PATH"]}` };
  const build = async () =>
    (await runProcess(process.execPath, [join(PROJECT, "harness/dev/build.mjs")], { directory, env })).code;
  const source = join(directory, "harness/cli/start.ts");
  const built = join(directory, "dist/harness/cli/main.js");
  const output = async () => (await runProcess(process.execPath, [built], { directory })).stdout;

  expect(await build()).toBe(0);
  const { mtimeMs } = statSync(built);
  expect([await build(), statSync(built).mtimeMs]).toEqual([0, mtimeMs]);

  for (const changed of [source, built]) {
    writeFileSync(changed, changed === source ? printing("second") : "");
    await build();
    expect(await output()).toBe("second\n");
  }

  // The compiler alone leaves the old bundle in place.
  writeFileSync(source, printing("third"));
  await runProcess("tsc", [], { directory, env });
  expect(await output()).toBe("third\n");

  writeFileSync(join(directory, "harness/hook.py"), "value = 3");
  expect([await build(), readFileSync(join(directory, "dist/harness/hook.py"), "utf8")]).toEqual([0, "value = 3"]);

  rmSync(join(directory, "scenarios/old.ts"));
  expect([await build(), existsSync(join(directory, "dist/scenarios/old.js"))]).toEqual([0, false]);

  writeFileSync(source, "export const value: string = 2;");
  expect([await build(), await build()]).toEqual([1, 1]);
});

test("an install from Git compiles no test and no tool, and only the types that the API needs", async () => {
  const compilerOptions = { rootDir: ".", outDir: "dist", lib: ["es5"], types: [], declaration: true, sourceMap: true };
  const sources = ["cli/main", "cli/start", "cli/main.test", "api/index", "dev/tool"].map((name) => [
    `harness/${name}.ts`,
    "export {};",
  ]);
  const directory = await temporaryFiles({
    "tsconfig.json": JSON.stringify({ compilerOptions, include: ["harness"] }),
    ...Object.fromEntries(sources),
    "scenarios/README.md": "",
    "targets/README.md": "",
  });
  const env = { PATH: `${join(PROJECT, "node_modules", ".bin")}:${process.env["PATH"]}`, _PACOTE_NO_PREPARE_: "git" };
  await runProcess(process.execPath, [join(PROJECT, "harness/dev/build.mjs")], { directory, env });
  expect(readdirSync(join(directory, "dist/harness"), { recursive: true }).sort()).toEqual([
    "api",
    "api/index.d.ts",
    "api/index.js",
    "cli",
    "cli/main.js",
    "cli/start.js",
  ]);
});

test("a run loads our modules from the bundle, and no second copy of one", async () => {
  const directory = await temporaryFiles();
  await idemproof(["run", "reference", "--dry-run"], { env: { NODE_V8_COVERAGE: directory } });
  const scripts = readdirSync(directory).flatMap(
    (file) => (JSON.parse(readFileSync(join(directory, file), "utf8")) as { result: { url: string }[] }).result,
  );
  const own = scripts.flatMap(({ url }) => url.split(`${pathToFileURL(PROJECT).href}/dist/`)[1] ?? []);
  expect(own).toContain("bundle/start.js");
  expect(own.filter((path) => /^(scenarios|harness\/(model|operations))\//.test(path))).toEqual([]);
});
