import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "./testing/command.ts";
import { temporaryFiles } from "./testing/temporary-files.ts";

test("the build keeps a current dist, and never a stale one", async () => {
  const directory = await temporaryFiles({
    "tsconfig.json": JSON.stringify({ compilerOptions: { rootDir: ".", outDir: "dist", lib: ["es5"], types: [] } }),
    "harness/cli/main.ts": "export const value = 1;",
    "scenarios/old.ts": "export {};",
    "targets/README.md": "",
  });
  const env = { PATH: `${join(PROJECT, "node_modules", ".bin")}:${process.env["PATH"]}` };
  const build = async () =>
    (await runProcess(process.execPath, [join(PROJECT, "harness/dev/build.mjs")], { directory, env })).code;
  const source = join(directory, "harness/cli/main.ts");
  const built = join(directory, "dist/harness/cli/main.js");

  expect(await build()).toBe(0);
  const { mtimeMs } = statSync(built);
  expect([await build(), statSync(built).mtimeMs]).toEqual([0, mtimeMs]);

  for (const changed of [source, built]) {
    writeFileSync(changed, changed === source ? "export const value = 2;" : "");
    await build();
    expect(readFileSync(built, "utf8")).toContain("value = 2");
  }

  writeFileSync(join(directory, "harness/hook.py"), "value = 3");
  expect([await build(), readFileSync(join(directory, "dist/harness/hook.py"), "utf8")]).toEqual([0, "value = 3"]);

  rmSync(join(directory, "scenarios/old.ts"));
  expect([await build(), existsSync(join(directory, "dist/scenarios/old.js"))]).toEqual([0, false]);

  writeFileSync(source, "export const value: string = 2;");
  expect([await build(), await build()]).toEqual([1, 1]);
});

test("an install from Git compiles no test and no tool, and only the types that the API needs", async () => {
  const compilerOptions = { rootDir: ".", outDir: "dist", lib: ["es5"], types: [], declaration: true, sourceMap: true };
  const sources = ["cli/main", "cli/main.test", "api/index", "dev/tool"].map((name) => [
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
  ]);
});
