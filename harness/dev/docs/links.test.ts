import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";
import { linksIn } from "./links.ts";

/** Third-party or generated folders. */
const PASSED_OVER = ["node_modules", "dist", "latest", "fixtures", ".git"];

const documents = await documentsIn(PROJECT);

test.each(documents.map((path) => relative(PROJECT, path)))("every link in %s leads somewhere", async (name) => {
  const broken: string[] = [];
  for (const { text, target, anchor } of linksIn(join(PROJECT, name))) {
    if (!existsSync(target) || (anchor && !(await anchorsIn(target)).includes(anchor))) broken.push(text);
  }
  expect(broken).toEqual([]);
});

async function documentsIn(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const found = entries.map((entry) => {
    const path = join(folder, entry.name);
    if (PASSED_OVER.includes(entry.name)) return [];
    if (entry.isDirectory()) return documentsIn(path);
    return entry.name.endsWith(".md") ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}

/** Returns GitHub's anchors for the headings: lower case, without punctuation, with dashes for spaces. */
async function anchorsIn(path: string): Promise<readonly string[]> {
  const headings = (await readFile(path, "utf8")).matchAll(/^#+ (.*)$/gm);
  return [...headings].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/\]\([^)]*\)/g, "")
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}
