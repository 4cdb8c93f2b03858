import { cp, mkdir, mkdtemp, readFile, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof, PROJECT, runProcess } from "../dev/testing/command.ts";
import { COMMANDS } from "./commands.ts";

test("the list of commands shows the name and the arguments that each command has", async () => {
  for (const { name, usage, load } of COMMANDS) {
    const command = await load();
    expect(command.createHelp().subcommandTerm(command)).toBe(`${name} ${usage}`);
  }
});

test("--help begins as the README does, and then lists the everyday commands", async () => {
  const { stdout } = await idemproof(["--help"]);
  const [, sentence = ""] = /^Idemproof tests (.*)\.$/m.exec(await readFile(join(PROJECT, "README.md"), "utf8")) ?? [];
  const [, summary, , first] = stdout.split("\n\n");
  expect(summary?.replaceAll("\n", " ")).toBe(`Tests ${sentence}`);
  expect(first?.match(/(?<=^ {2})\w+/gm)).toEqual(["init", "run", "accept", "again", "report"]);
});

test("--help and --version need only a few of our files and commander", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-help-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const names = [
    ..."cli/main cli/start cli/program cli/commands core/exit api/package core/bug core/escaped core/fail core/user-paths".split(
      " ",
    ),
    ..."api/terminal/interruption api/terminal/interruption-rules api/terminal/watchdog".split(" "),
    "operations/run/wind-down",
  ];
  const files = names.map((name) => `dist/harness/${name}.js`);
  for (const file of ["package.json", ...files]) await cp(join(PROJECT, file), join(directory, file));
  await mkdir(join(directory, "node_modules"));
  await symlink(join(PROJECT, "node_modules", "commander"), join(directory, "node_modules", "commander"));
  for (const flag of ["--help", "--version"]) {
    const ran = await runProcess(process.execPath, ["dist/harness/cli/main.js", flag], { directory });
    expect(ran).toMatchObject({ code: 0, stderr: "" });
  }
});
