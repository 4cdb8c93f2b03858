// @module-tag toxiproxy
import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const page = await readFile(join(PROJECT, "docs", "start", "tutorial.md"), "utf8");
const blocks = [...page.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)];
const linesOf = (language: string) =>
  blocks.filter(([, one]) => one === language).flatMap(([, , text = ""]) => text.trimEnd().split("\n"));

test("the service of the tutorial fails as the page says, and passes with its fix", { timeout: 400_000 }, async () => {
  const server = linesOf("js").join("\n");
  const directory = await temporaryFiles({ "server.mjs": server, "target.yaml": linesOf("yaml").join("\n") });
  await symlink(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  const [first = [], ...later] = linesOf("bash")
    .filter((line) => line.startsWith("npx idemproof "))
    .map((line) => line.split(" ").slice(2));

  const broken = await idemproof(first, { directory });
  expect(broken.code, broken.stderr).toBe(1);
  for (const line of linesOf("")) expect(broken.stdout).toContain(line);

  const [before = "", added = ""] = linesOf("diff").map((line) => line.slice(1));
  await writeFile(
    join(directory, "server.mjs"),
    server.replace(before, () => `${before}\n${added}`),
  );
  expect(later).toHaveLength(2);
  for (const command of later) {
    const { code, stdout, stderr } = await idemproof(command, { directory });
    expect(code, stdout + stderr).toBe(0);
  }
});
