/** Each command that Idemproof prints must work as printed. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { storedRun } from "../api/stored-run.ts";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { expectValidCommands, ODD_NAME, parserError } from "../dev/testing/printed-commands.ts";
import { FIXTURES, unpacked } from "../dev/testing/released-files.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { markdownReport } from "../report/reporters/markdown/markdown.ts";
import { terminalReport } from "../report/reporters/terminal/terminal.ts";
import { briefReport } from "../report/reporters/terminal/terminal-brief.ts";

const IN_SOURCE = /(?:`|npx )idemproof ([a-z][^`"\n]*?)(?=\\?`|")/g;

test("each command that a message or a comment names exists, and has valid and quoted options", async () => {
  const folder = join(PROJECT, "harness");
  const paths = await readdir(folder, { recursive: true });
  const shipped = paths.filter((path) => /^(?!dev\/).*(?<!\.test)\.tsx?$/.test(path));
  const texts = await Promise.all(shipped.map((path) => readFile(join(folder, path), "utf8")));
  const lines = new Set(texts.flatMap((text) => [...text.matchAll(IN_SOURCE)].map(([, line = ""]) => line)));
  expect(lines.size).toBeGreaterThan(30);
  for (const line of lines) {
    // The words after a placeholder depend on its value.
    const [start = ""] = line.split(/\$\{|[<[]/);
    const error = await parserError(start.trim().split(" "));
    // A sentence may name a command or an option without its values.
    if (!/missing|help/i.test(error?.code ?? "")) expect.soft(error?.message, line).toBeUndefined();
  }
  // Without a target, such a command tests ./target.yaml, which may be another target.
  expect([...lines].filter((line) => /^(run|load|bench|fuzz|explore) --(?!url)/.test(line))).toEqual([]);
  // A value between two quotes of our own breaks the command if it has a quote too.
  expect(texts.flatMap((text) => text.match(/--[a-z-]+ '\$\{[^}]*\}/g) ?? [])).toEqual([]);
});

test.each(["e3d817d5/defects", "2ce031bd/tables-failure", "87ffe7fe/broken-webhooks"])(
  "the commands in the reports of the history %s are valid",
  async (fixture) => {
    const { report } = await storedRun(await unpacked(join(FIXTURES, fixture), "history.ndjson"));
    const plain = { color: false, callerHeaders: {} };
    await expectValidCommands(
      [briefReport(report, plain), terminalReport(report, plain), markdownReport(report)].join("\n"),
    );
  },
);

test.each([
  ["init beside a file", ["init", "--yes", "--output", ODD_NAME], ODD_NAME],
  ["report without a run", ["report"], "target.yaml"],
])("the command that %s advises is valid, and names the user's file", async (_, words, file) => {
  const directory = await temporaryFiles({ "target.yaml": "", [ODD_NAME]: "" });
  const { stderr } = await idemproof(words, { directory });
  expect(await expectValidCommands(stderr)).toContain(file);
});
