/**
 * Runs a load test on a deliberately broken service (a zoo target) that fails only under overload, and lists the
 * violated invariants.
 */
import { join } from "node:path";
import type { LoadChoices } from "../../api/load/load-choices.ts";
import { loadTarget } from "../../api/load/load-target.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import { storedRun } from "../../api/stored-run.ts";
import type { ZooLoad, ZooTarget } from "../../api/target/targets.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import type { ZooResult } from "../../report/matrix/kill-matrix.ts";
import { readTarget } from "../../target-file/target-file.ts";

interface ZooLoadOptions extends Pick<LoadChoices, "seed" | "database"> {
  readonly directory: string;
  readonly signal: AbortSignal;
}

export async function judgedUnderLoad(
  { id, path, declared, possible, repair }: ZooTarget,
  { rate, seconds }: ZooLoad,
  { directory, signal, seed, database }: ZooLoadOptions,
): Promise<ZooResult> {
  const choices = {
    rate,
    durationMs: seconds * 1000,
    reportDir: directory,
    ...(seed !== undefined && { seed }),
    ...(database && { database }),
  };
  const shown = progressOn(process.stderr);
  const progress = { ...shown, step: (text: string) => shown.step(`${id}: ${text}`) };
  const { violations, result, reasons } = await loadTarget(
    [{ target: await readTarget(path) }],
    [shownPath(path)],
    choices,
    {
      signal,
      progress,
    },
  ).finally(shown.end);
  const history = violations[0]?.history ?? null;
  const causes = history === null ? [] : ((await storedRun(join(directory, history))).report.causes ?? []);
  return {
    id,
    declared,
    possible,
    repair,
    advised: causes.flatMap((cause) => cause.repair ?? []),
    violated: violations.map(({ invariant }) => invariant),
    verdict: result === "missed" ? "pass" : result,
    reasons,
  };
}
