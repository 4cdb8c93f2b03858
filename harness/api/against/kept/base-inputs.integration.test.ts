// @module-tag git
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { RunInputs } from "../../resume/run-inputs.ts";
import { engineOptionsOf } from "../../run/engine-options.ts";
import { type SizeOptions, sizeOf } from "../../run/run-size.ts";
import { partsAt } from "../../target/target-parts.ts";
import { BaseService } from "../base-service.ts";
import { baseInputsOf, changesSince } from "./base-inputs.ts";

const TARGET = `name: till
start: { command: sh start.sh, ready: GET /health, env: { PORT: "\${port}" } }
journeys: { smoke: { command: sh smoke.sh, snapshot: smoke.routes.yaml } }\n`;
/** Larger than the files that `--resume` reads. */
const LOGO = "\0".repeat(5 * 2 ** 20);
const UNTRACKED = {
  ".env": "MODE=a",
  "logo.json": LOGO,
  "node_modules/direct/index.js": "one",
  "node_modules/.pnpm/indirect@1/node_modules/indirect/index.js": "",
};

afterEach(() => void vi.unstubAllEnvs());

/** A pull request whose first push has edited the service. */
async function pullRequest() {
  const directory = await temporaryFiles({
    ".gitignore": "node_modules\ndist\nreports\n.env\nlogo.json\n",
    "target.yaml": TARGET,
    "smoke.routes.yaml": "logs: []\n",
    "start.sh": "",
    "server.mjs": "",
    "smoke.sh": "",
  });
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    rmSync(join(directory, file), { force: true });
    writeFileSync(join(directory, file), text);
  };
  const install = (): void => {
    for (const [file, text] of Object.entries(UNTRACKED)) write(file, text);
  };
  for (const words of ["init -b main", "add -A", "-c user.name=a -c user.email=a@example.com commit -m base"])
    execFileSync("git", words.split(" "), { cwd: directory, stdio: "pipe" });
  const take = async (choices: SizeOptions = {}) => {
    const [part] = await partsAt(join(directory, "target.yaml"));
    const [logs, { signal }, progress] = [
      join(directory, "reports"),
      new AbortController(),
      { step() {}, scenario() {} },
    ];
    await using service = new BaseService(part, "main", { logs, signal, onStep() {} });
    const options = engineOptionsOf(part, choices, { size: sizeOf(choices), directory: logs, signal, progress });
    const present = baseInputsOf(part.target, await service.unbuilt(), "salt", options);
    return { inputs: present.inputs, changesSince: (was: RunInputs = first.inputs) => changesSince(was, present) };
  };
  install();
  // As an editable install does, this leads to the files of the branch.
  vi.stubEnv("PYTHONPATH", directory);
  write("server.mjs", "one");
  const first: { inputs: RunInputs; changesSince(was: RunInputs): readonly string[] } = await take();
  return { write, install, take, first };
}

test("another push, seed, build, and install of the branch leave the inputs of the base as they are", async () => {
  const { write, install, take } = await pullRequest();
  install();
  for (const file of ["server.mjs", "added.mjs", "dist/server.mjs"]) write(file, "two");
  vi.stubEnv("GITHUB_RUN_ID", "another job");
  expect((await take({ seed: 7 })).changesSince()).toEqual([]);
});

test.each([
  ["smoke.sh", "# another test", "smoke.sh"],
  ["target.yaml", TARGET.replace("/health", "/up"), "`start.ready"],
  ["smoke.routes.yaml", "logs: [audit]\n", "audit"],
  [".env", "MODE=b", ".env"],
  ["node_modules/direct/index.js", "", "node_modules/direct"],
  ["node_modules/.pnpm/indirect@1/node_modules/indirect/index.js", ";", "indirect@1"],
])("a change of %s rules out a kept result", async (file, text, name) => {
  const { write, take } = await pullRequest();
  write(file, text);
  expect((await take()).changesSince().join()).toContain(name);
});

test("another Idemproof, option, or variable rules out a kept result", async () => {
  const { take, first } = await pullRequest();
  expect(first.changesSince({ ...first.inputs, idemproof: "another build" })).toEqual(["Idemproof"]);
  expect((await take({ quick: true })).changesSince().join()).toContain("--quick");
  vi.stubEnv("NODE_ENV", "another");
  expect((await take()).changesSince()).toEqual(["the variable NODE_ENV"]);
});
