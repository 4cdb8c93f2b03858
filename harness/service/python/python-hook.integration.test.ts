// @module-tag python
import { readdir } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { expect, test } from "vitest";
import { runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { copyPythonHook } from "./python-hook.ts";

const SOURCES = [
  "../hooks/idemproof_lines",
  "../../journeys/record/suite/hooks/idemproof_suite",
  "../mocks/idemproof_proxy",
].map((path) => join(import.meta.dirname, path));
const PRINT_HOOKS = "import sys; print(*sorted(m for m in sys.modules if m.startswith('idemproof_') and '.' not in m))";

async function runWithHooks(args: readonly string[], hosts = "[]") {
  const folders = [];
  for (const source of SOURCES) {
    const folder = await temporaryFiles({ "hosts.json": hosts });
    await copyPythonHook(source, folder);
    folders.push(folder);
  }
  const project = await temporaryFiles({ "sitecustomize.py": "print('own settings')" });
  const env = { PYTHONPATH: [...folders, project].join(delimiter), PYTHONDONTWRITEBYTECODE: "" };
  return runProcess("python3", ["-c", ...args], { env });
}

test("all hooks load in one process, and leave no bytecode in the package", async () => {
  expect(await runWithHooks([PRINT_HOOKS])).toMatchObject({
    stdout: "own settings\nidemproof_lines idemproof_proxy idemproof_suite\n",
    stderr: "",
  });
  for (const folder of [import.meta.dirname, ...SOURCES]) expect(await readdir(folder)).not.toContain("__pycache__");
});

test("a hook that fails to load still runs the sitecustomize of the project", async () => {
  const { stdout } = await runWithHooks([PRINT_HOOKS], "not JSON");
  expect(stdout).toBe("own settings\nidemproof_lines idemproof_suite\n");
});

test("a child whose PYTHONPATH comes from sys.path still uses the proxy", async () => {
  const launch = `import os, sys
os.execve(sys.executable, [sys.executable, "-c", sys.argv[1]], dict(os.environ, PYTHONPATH=":".join(sys.path)))`;
  expect((await runWithHooks([launch, PRINT_HOOKS])).stdout).toContain("idemproof_proxy");
});
