/**
 * `npm run bench:speed -- --beside CLONE [rows…]` makes the same runs with another build and with this one, in turns. It
 * prints the ratio of their times, and the cells that differ. It exits with 1 if a cell differs, or if a run breaks.
 */
import { existsSync } from "node:fs";
import { mkdir, mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Command } from "commander";
import { escapedLines } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
import { median } from "../../core/median.ts";
import { PROJECT } from "../testing/command.ts";
import { cellDifferences } from "./cell-differences.ts";
import { type Row, rowsOf, type Sample } from "./speed-rows.ts";

const APPLICATIONS = ["django-oscar", "vendure"].map((name) => `targets/applications/${name}/target.yaml`);

const dashes = process.argv.includes("--") ? process.argv.indexOf("--") : process.argv.length;
const command = new Command("npm run bench:speed --")
  .usage("[rows...] [options] [-- more arguments for each command]")
  .argument("[rows...]", "demo, quick, workers, start, test, or findings (default: all)")
  .option("--beside <folder>", "a built clone of Idemproof to compare with", ".")
  .option("--project <file>", "the target file for quick and workers", "targets/examples/wallet/target.yaml")
  .option("--findings <files...>", "the target files for findings", APPLICATIONS)
  .option("--budget <time>", "for each run of findings, with the start of its service", "5m")
  .option("--rounds <count>", "how often each build runs. The median counts", "1")
  .parse(process.argv.slice(0, dashes));
const options = command.opts<{ beside: string; project: string; findings: string[]; budget: string; rounds: string }>();

const paths = [join(options.beside, "dist", "harness", "cli", "main.js"), options.project, ...options.findings];
const missing = paths.find((path) => !existsSync(path));
if (missing) command.error(`${missing} does not exist: correct the path, or build that clone`);
if (!/^[1-9]\d*$/.test(options.rounds)) command.error(`found --rounds ${options.rounds}, expected a number from 1`);
const known = rowsOf({
  own: PROJECT,
  beside: resolve(options.beside),
  project: resolve(options.project),
  findings: options.findings.map((path) => resolve(path)),
  budget: options.budget,
  words: process.argv.slice(dashes + 1),
});
const names = command.args.length > 0 ? command.args : Object.keys(known);
const rows = names.flatMap(
  (name) => known[name] ?? command.error(`found ${name}, expected rows out of: ${Object.keys(known).join(" ")}`),
);

const directory = await mkdtemp(join(tmpdir(), "idemproof-speed-"));
print(`before: ${resolve(options.beside)}\nafter:  ${PROJECT}\noutput and reports: ${directory}`);
const table = ["  before   after   ratio    goal   cells"];
for (const [at, row] of rows.entries()) {
  print(`\n${row.title}`);
  table.push(await lineOf(row, join(directory, String(at + 1))).catch((error) => brokenLine(row, error)));
}
print(`\n${table.join("\n")}`);

async function lineOf(row: Row, folder: string): Promise<string> {
  const { before, after } = await samplesOf(row, folder);
  const [first, ...others] = [...before, ...after].flatMap(({ cells }) => (cells ? [cells] : []));
  const differences = [...new Set(others.flatMap((cells) => cellDifferences(first ?? cells, cells)))];
  for (const line of differences) print(`  differs: ${line}`);
  if (differences.length > 0) process.exitCode = 1;
  const all = [...before, ...after];
  const [old = 0, own = 0] = [before, after].map((samples) => median(samples.map((one) => secondsOf(one, all))));
  const cells = differences.length > 0 ? "differ" : "same";
  const figures = [`${old.toFixed(1)} s`, `${own.toFixed(1)} s`, (own / old).toFixed(2), row.goal.toFixed(2)];
  return `${[...figures, first ? cells : "-"].map((one) => one.padStart(8)).join("")}  ${row.title}`;
}

/** The run's time. With findings, counts only those that all runs have, since a faster run may reach later ones. */
function secondsOf({ seconds, findings }: Sample, all: readonly Sample[]): number {
  if (findings === undefined) return seconds;
  const shared = [...findings].filter(([title]) => all.every((one) => one.findings?.has(title)));
  if (shared.length === 0) throw new Error("the runs have no finding in common: raise --budget");
  return Math.max(...shared.map(([, at]) => at));
}

async function samplesOf(row: Row, folder: string): Promise<Record<"before" | "after", Sample[]>> {
  const samples = { before: [] as Sample[], after: [] as Sample[] };
  const sides = ["before", "after"] as const;
  for (let round = 1; round <= Number(options.rounds); round += 1) {
    // The second run meets warmer caches, so the order alternates.
    for (const side of round % 2 === 1 ? sides : sides.toReversed()) {
      const own = join(folder, `${side}-${round}`);
      await mkdir(own, { recursive: true });
      const sample = await row[side](own);
      samples[side].push(sample);
      print(`  ${side}: ${sample.seconds.toFixed(1)} s, ${sample.details}`);
    }
  }
  return samples;
}

function brokenLine({ title }: Row, error: unknown): string {
  print(`  ${messageOf(error)}`);
  process.exitCode = 1;
  return `${"not measured".padStart(40)}  ${title}`;
}

function print(text: string): void {
  process.stdout.write(`${escapedLines(text)}\n`);
}
