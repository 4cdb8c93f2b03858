/** Runs one deliberately broken service (a zoo target), and lists the violated invariants. */

import { reportOf } from "../../api/reports/run-report.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import type { EnvironmentChoices } from "../../api/run/backends.ts";
import { type SizeOptions, sizeOf } from "../../api/run/run-size.ts";
import type { ZooTarget } from "../../api/target/targets.ts";
import { Failure } from "../../core/fail.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { NotRun, ZooResult } from "../../report/matrix/kill-matrix.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { namedFuzz, namedRun } from "../named-run.ts";
import { writeReports } from "../output/run-reports.ts";
import { judgedUnderLoad } from "./zoo-load.ts";

export const REFERENCE = "reference";

export interface ZooRunOptions extends SizeOptions, EnvironmentChoices {
  readonly scenarios: readonly Scenario[];
  /** The folder for the history and the reports. */
  readonly directory: string;
  readonly signal: AbortSignal;
}

export async function judged(target: ZooTarget, options: ZooRunOptions): Promise<ZooResult> {
  if (target.load !== undefined) return judgedUnderLoad(target, target.load, options);
  const { id, declared, possible, seenIn, repair, fuzzSeed, part } = target;
  const path = part === undefined ? target.path : `${target.path}#${part}`;
  const named = { name: id, path: shownPath(path), target: await readTarget(path) };
  const judgement = await (fuzzSeed === undefined ? namedRun : namedFuzz)(named, {
    ...options,
    scenarios: chosenOf(options.scenarios, seenIn, options),
    size: sizeOf(fuzzSeed === undefined ? options : { seed: options.seed ?? fuzzSeed }, id === REFERENCE),
    timeoutMs: 10_000,
  });
  const report = reportOf(judgement);
  const advised = (report.causes ?? []).flatMap((cause) => cause.repair ?? []);
  await writeReports(report, judgement, options.directory);
  return {
    id,
    declared,
    possible,
    repair,
    // Only a quick run must advise the right repair first. A full run can show a more common consequence of the defect
    // before it.
    advised: options.quick ? advised.slice(0, 1) : advised,
    violated: judgement.invariants.filter(({ result }) => result === "fail").map(({ invariant }) => invariant.id),
    verdict: judgement.result,
    reasons: [
      ...judgement.reasons,
      ...judgement.scenarios.flatMap(({ result, reasons }) => (result === "inconclusive" ? reasons : [])),
    ],
  };
}

/**
 * Marks a target as not run if this machine lacks a server or cannot install the target's packages. Rethrows any other
 * error.
 */
export function asNotRun(id: string, error: unknown): NotRun {
  const isLacking = error instanceof Failure && (error.code === "unavailable" || error.step === "install");
  if (!isLacking) throw error;
  return { id, reason: error.message };
}

export function notRunRow({ id, reason }: NotRun, width: number): string {
  return `? ${id.padEnd(width)}  not run: ${reason.trim().replaceAll("\n", `\n${" ".repeat(width + 4)}`)}`;
}

/** With `--quick`, a broken target runs only the scenarios that show its defect. */
function chosenOf(all: readonly Scenario[], seenIn: readonly string[], { quick }: SizeOptions): readonly Scenario[] {
  return quick && seenIn.length > 0 ? all.filter(({ id }) => seenIn.includes(id)) : all;
}
