/**
 * `idemproof zoo --seeds`: runs each target with several seeds and counts how often it was caught. A defect that one seed
 * shows and another one misses needs a better scenario.
 */
import { randomInt } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { SEED_MAX } from "../../api/run/run-size.ts";
import type { ZooTarget } from "../../api/target/targets.ts";
import { exitCodes } from "../../core/exit.ts";
import {
  type CatchCount,
  type InvariantCount,
  isAlwaysRight,
  type ReferenceCount,
  referenceCount,
  type SeededResult,
  type TargetCount,
  targetCount,
} from "../../report/matrix/catch-count.ts";
import { differenceOf, type NotRun, wrongRepairOf } from "../../report/matrix/kill-matrix.ts";
import { asNotRun, judged, notRunRow, REFERENCE, type ZooRunOptions } from "./zoo-run.ts";

interface SeedsOptions extends ZooRunOptions {
  readonly seeds: number;
  readonly json?: boolean;
}

/**
 * Counts with how many seeds each target's defect is found. Prints each row as soon as it is known, because the whole
 * command can take hours.
 */
export async function countCatches(zoo: readonly ZooTarget[], options: SeedsOptions): Promise<number> {
  const seeds = seedsFrom(options.seed ?? randomInt(SEED_MAX), options.seeds);
  const width = Math.max(...zoo.map(({ id }) => id.length));
  const print = (text: string): void => void (options.json || process.stdout.write(`${text}\n`));
  const targets: TargetCount[] = [];
  const notRun: NotRun[] = [];
  let reference: ReferenceCount | null = null;
  for (const target of zoo) {
    const results = await withEach(seeds, target, options).catch((error: unknown) => asNotRun(target.id, error));
    if (options.signal.aborted) return exitCodes.interrupted;
    if ("reason" in results) {
      notRun.push(results);
      print(notRunRow(results, width));
    } else if (target.id === REFERENCE) {
      reference = referenceCount(results);
      print(referenceRows(reference, width));
    } else {
      const count = targetCount(target, results);
      targets.push(count);
      print(targetRows(count, width));
    }
  }
  const count: CatchCount = { seeds, targets, reference, ...(notRun.length > 0 && { notRun }) };
  if (options.json) process.stdout.write(`${JSON.stringify(count, null, 2)}\n`);
  else print(lastLine(count));
  if (!isAlwaysRight(count)) return exitCodes.violated;
  return notRun.length > 0 ? exitCodes.inconclusive : exitCodes.pass;
}

/** Consecutive seeds, so that the first is enough to repeat all. They wrap to 0 after the largest. */
function seedsFrom(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => (first + index) % (SEED_MAX + 1));
}

/**
 * Runs the target once per seed. Keeps only the reports with a wrong result, because all reports would take gigabytes.
 */
async function withEach(
  seeds: readonly number[],
  target: ZooTarget,
  options: SeedsOptions,
): Promise<readonly SeededResult[]> {
  const results: SeededResult[] = [];
  for (const seed of seeds) {
    if (options.signal.aborted) break;
    const directory = join(options.directory, target.id, `seed-${seed}`);
    const result = await judged(target, { ...options, seed, directory });
    const isRight =
      target.id === REFERENCE
        ? result.verdict === "pass"
        : differenceOf(result).caught && wrongRepairOf(result) === null;
    if (isRight) await rm(directory, { recursive: true, force: true });
    results.push({ ...result, seed });
  }
  return results;
}

function targetRows({ id, caught, runs, missed, undeclared, wrongRepairs = [] }: TargetCount, width: number): string {
  return [
    `${caught === runs && wrongRepairs.length === 0 ? "✓" : "✗"} ${id.padEnd(width)}  caught ${caught} of ${runs}`,
    ...missed.map((one) => `${indent(width)}declared, but not violated: ${inWords(one)}`),
    ...undeclared.map((one) => `${indent(width)}violated, but not declared: ${inWords(one)}`),
    ...wrongRepairs.map((words) => `${indent(width)}${words}`),
  ].join("\n");
}

function referenceRows({ passed, runs, violated, undecided }: ReferenceCount, width: number): string {
  return [
    `${passed === runs ? "✓" : "✗"} ${REFERENCE.padEnd(width)}  passed ${passed} of ${runs}`,
    ...violated.map((one) => `${indent(width)}wrongly accused by ${inWords(one)}`),
    ...undecided.map(({ seed, reasons }) => `${indent(width)}not decided with seed ${seed}: ${reasons.join("; ")}`),
  ].join("\n");
}

function lastLine({ seeds, targets, notRun }: CatchCount): string {
  const always = targets.filter(({ caught, runs }) => caught === runs).length;
  const counted = targets.length === 0 ? "" : `${always} of ${targets.length} caught with every seed, `;
  return `${counted}${notRun ? `${notRun.length} not run, ` : ""}from --seed ${seeds[0]} to ${seeds.at(-1)}`;
}

function inWords({ invariant, seeds }: InvariantCount): string {
  return `${invariant} (${seeds.length}: seed ${seeds.join(", ")})`;
}

function indent(width: number): string {
  return " ".repeat(width + 4);
}
