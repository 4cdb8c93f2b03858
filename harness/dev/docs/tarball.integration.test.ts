import { cp, readFile, writeFile } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";
import { linksIn } from "./links.ts";

/** These folders are large, or concurrent tests write to them. */
const NOT_COPIED = ["node_modules", "dist", "latest", "target", ".git", ".venv", ".idemproof"];

test("the tarball has the manual, and every file that its pages link to", async () => {
  const packed = await packedFiles();
  expect(packed).toEqual(expect.arrayContaining(["README.md", "docs/start/gate.md"]));
  const isPacked = (path: string): boolean => packed.some((file) => file === path || file.startsWith(`${path}/`));
  const brokenIn = (page: string): readonly string[] =>
    linksIn(join(PROJECT, page)).flatMap(({ text, target }) =>
      isPacked(relative(PROJECT, target)) ? [] : `${page}: ${text}`,
    );
  expect(packed.filter((file) => file.endsWith(".md")).flatMap(brokenIn)).toEqual([]);
});

/** Packs a copy without scripts: `npm pack` runs `prepare`, which could replace `dist` under the other tests. */
async function packedFiles(): Promise<readonly string[]> {
  const directory = await temporaryFiles();
  await cp(PROJECT, directory, {
    recursive: true,
    filter: (path) => !NOT_COPIED.includes(basename(relative(PROJECT, path))),
  });
  const manifest = JSON.parse(await readFile(join(PROJECT, "package.json"), "utf8")) as object;
  await writeFile(join(directory, "package.json"), JSON.stringify({ ...manifest, scripts: {} }));
  const { code, stdout, stderr } = await runProcess("npm", ["pack", "--dry-run", "--json"], { directory });
  expect(code, stderr).toBe(0);
  const packages = Object.values<{ files: { path: string }[] }>(JSON.parse(stdout));
  return packages.flatMap(({ files }) => files.map(({ path }) => path));
}
