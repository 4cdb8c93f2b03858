/** Gets the result for one target (one column) of a matrix: from a new run, or with `--resume` from a saved run. */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { provedRun } from "../../api/judge/judge-run.ts";
import { version } from "../../api/package.ts";
import { Failure } from "../../core/fail.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { isDescribedAsIn } from "../../model/run/replay-settings.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { type NamedRunOptions, type NamedTarget, namedRun } from "../named-run.ts";

export interface MatrixRunOptions extends NamedRunOptions {
  readonly resume?: boolean;
}

export async function judgementOf(one: NamedTarget, options: MatrixRunOptions): Promise<Judgement> {
  const stored = options.resume ? await storedRun(one, options) : null;
  if (stored === null) return namedRun(one, options);
  console.error(`${one.name}: keeping the run of ${stored.history.run?.startedAt}`);
  return stored;
}

/**
 * Judges the saved run in the target's folder. Returns null unless that run is complete and conclusive, and had the
 * same target file, options, and scenarios.
 */
async function storedRun({ target, path }: NamedTarget, options: MatrixRunOptions): Promise<Judgement | null> {
  const history = await readHistory(join(options.directory, "history.ndjson")).catch((error: unknown) => {
    if (error instanceof Failure) return null;
    throw error;
  });
  const replaySettings = history?.run?.recipe;
  if (history?.ending !== "done" || history.run?.version !== version || replaySettings === undefined) return null;
  const size: RunSize = { ...options.size, seed: options.seed ?? replaySettings.size.seed };
  const isSame = isDeepStrictEqual(
    [
      replaySettings.source,
      replaySettings.size,
      replaySettings.timeoutMs,
      new Set(history.scenarios.map(({ scenario }) => scenario.id)),
    ],
    [{ kind: "file", path }, size, options.timeoutMs, new Set(options.scenarios.map(({ id }) => id))],
  );
  if (!isSame || !isDescribedAsIn(replaySettings, target)) return null;
  const judgement = provedRun(history);
  return judgement.result === "inconclusive" ? null : judgement;
}
