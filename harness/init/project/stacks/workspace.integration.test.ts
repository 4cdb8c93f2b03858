import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { filledIn } from "../../../core/placeholder.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { mapIn } from "../../../target-file/file-value.ts";
import { scratchCopy } from "../databases/scratch-copy.ts";
import { projectAt } from "../project.ts";
import { withPortInCopy } from "../settings/edited-copy.ts";
import { workspaceOf } from "./workspace.ts";

const API = "packages/api";

/** Creates a workspace with the hoisted package `greeter`, which provides the program `greet`. */
async function workspace(): Promise<string> {
  const root = await temporaryFiles({
    "package.json": '{ "workspaces": ["packages/*"] }',
    "package-lock.json": "{}",
    "config.yaml": "port: 8080",
    "node_modules/greeter/index.js": 'console.log("hello")',
    "node_modules/greeter/bin.js": '#!/usr/bin/env node\nrequire("./index.js")',
    [`${API}/package.json`]: '{ "scripts": { "start": "greet app.js" }, "dependencies": { "express": "5" } }',
    [`${API}/config.yaml`]: "port: 8080",
    [`${API}/app.js`]: 'require("greeter"); const file = "shop.db";',
  });
  chmodSync(join(root, "node_modules/greeter/bin.js"), 0o755);
  mkdirSync(join(root, "node_modules/.bin"));
  symlinkSync("../greeter/bin.js", join(root, "node_modules/.bin/greet"));
  return root;
}

function output(command: string, cwd: string, names: Readonly<Record<string, string>>): string {
  return String(execFileSync("sh", ["-c", filledIn(command, names)], { cwd }));
}

test("a package of a workspace is installed at the root, and runs a hoisted program", async () => {
  expect(projectAt(join(await workspace(), API)).stack).toMatchObject({
    install: "test -d node_modules || test -d ../../node_modules || (cd ../..; npm ci)",
    command: "../../node_modules/.bin/greet app.js",
  });
});

test.each([
  [API, "npm start --silent && node app.js"],
  [".", `npm start --silent -w ${API} && node ${API}/app.js`],
])("the edited copy of %s has the hoisted packages and programs", async (folder, command) => {
  const [directory, files] = [join(await workspace(), folder), await temporaryFiles({})];
  const start = withPortInCopy({ command }, "8080", new ProjectFiles(directory));
  const names = { files, port: "41000" };
  for (const [name, text] of Object.entries(mapIn(start, ["files"])))
    writeFileSync(join(files, name), filledIn(String(text), names));
  expect(output(`${start?.["command"]} && cat config.yaml`, directory, names)).toBe("hello\nhello\nport: 41000");
});

test("the copy in the scratch folder has the hoisted packages and programs", async () => {
  const directory = join(await workspace(), API);
  const command = `${scratchCopy(new ProjectFiles(directory))?.making} && npm start --silent && node app.js`;
  expect(output(command, directory, { scratch: await temporaryFiles({}) })).toBe("hello\nhello\n");
});

test.each([
  ["package.json", '{ "workspaces": { "packages": ["./apps/*"] } }', "../.."],
  ["package.json", '{ "workspaces": ["packages/*"] }', undefined],
  ["pnpm-workspace.yaml", "packages:\n  - 'libs/*'\n\n  - apps/** # services\n", "../.."],
  ["pnpm-workspace.yaml", "packages: ['apps/*', '!apps/api']", undefined],
])("only a package that %s lists belongs to the workspace: %j", async (name, text, root) => {
  const folder = await temporaryFiles({ [name]: text, "apps/api/package.json": "{}" });
  expect(workspaceOf(new ProjectFiles(join(folder, "apps/api")))).toBe(root);
});
