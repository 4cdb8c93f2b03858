/**
 * Tells our files in a report folder from the user's files of the same name, by their content. `--report-dir` may name
 * a folder in which another tool keeps its junit.xml, or the user a report.md.
 */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { RUN_MARKS } from "../core/run-marks.ts";

/** Enough for the head of a page, whose policy comes before its title. */
const HEAD_BYTES = 4096;

/** How the files of every release begin. A killed process may have left only the first bytes of a line. */
const BEGINNINGS: Readonly<Record<string, (head: string) => boolean>> = {
  ".json": (head) => /^\{\s*"format":\s*\d+,/.test(head),
  // A run that starts no service has no event `run`.
  ".ndjson": (head) =>
    /^\{"type":"((client-)?run"|(selected|ended)","at":)/.test(head) || '{"type":"run"'.startsWith(head),
  ".html": (head) => /· Idemproof<\/title>|<p>Idemproof could not|^<!doctype html>\s*$/.test(head),
  ".xml": (head) => head.includes('<testsuites name="idemproof '),
  // The name of a script has the id of its failure, so no other file has that name.
  ".mjs": () => true,
};

/** Markdown and plots have no mark. They are ours if we also wrote one of these files beside them. */
const WRITTEN_WITH: Readonly<Record<string, readonly string[]>> = {
  "report.md": ["report.json", "junit.xml"],
  "load.md": ["load.json", "load.html"],
  "matrix.md": ["matrix.json"],
  ...Object.fromEntries(
    ["bench.md", "percentiles.svg", "differences.svg", "storage.svg"].map((name) => [
      name,
      ["bench.json", "bench.html"],
    ]),
  ),
};

/** Throws if one of these names in the folder belongs to a file of the user. An empty file has nothing to lose. */
export function checkAreOurs(directory: string, names: readonly string[]): void {
  const foreign = names.filter((name) => headOf(join(directory, name)) !== "" && !isOurs(directory, name));
  if (foreign.length === 0) return;
  throw new Error(
    `Idemproof did not write its ${foreign.join(", ")}, and replaces no file of yours. Give another --report-dir`,
  );
}

export function isOurs(directory: string, name: string): boolean {
  const head = headOf(join(directory, name));
  if (head === "") return false;
  if (name === RUN_MARKS.claim) return /^\d+( \S+ \S+ \S+\n|[^\n]*$)/.test(head);
  return BEGINNINGS[extname(name)]?.(head) ?? WRITTEN_WITH[name]?.some((one) => isOurs(directory, one)) ?? false;
}

/** Empty unless the path is a regular file. */
function headOf(path: string): string {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return "";
  const [descriptor, bytes] = [openSync(path, "r"), Buffer.alloc(HEAD_BYTES)];
  try {
    return bytes.toString("utf8", 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}
