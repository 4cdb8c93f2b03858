/** Runs the new target file without faults, to learn what a repeat does. Uses the same judge as `idemproof run`. */

import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EngineChoices, engineOptionsOf } from "../../api/run/engine-options.ts";
import { runJourneyEngine } from "../../api/run/journey-engine.ts";
import { ONLY_PROGRESS } from "../../api/run/only-progress.ts";
import { sizeOf } from "../../api/run/run-size.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { Failure } from "../../core/fail.ts";
import { removedAtEnd } from "../../history/removed-at-end.ts";
import { TIMEOUT_MS } from "../../http/traffic.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { mapIn } from "../../target-file/file-value.ts";

export async function surveyed(
  target: DescribedTarget,
  choices: EngineChoices,
  signal: AbortSignal,
  beginPhase: (title: string) => void,
): Promise<Judgement> {
  const progress = progressOn(process.stderr);
  const directory = await mkdtemp(join(tmpdir(), "idemproof-init-"));
  using _ = removedAtEnd(directory);
  try {
    progress.step("checking what a retry writes");
    const setting = { size: sizeOf({ quick: true }, false), directory, signal, progress };
    // Skip the address check, because `init` already ran it before it first started the service.
    const options = engineOptionsOf(
      { target, source: null },
      { ...choices, skipAddressCheck: true, timeoutMs: TIMEOUT_MS.most },
      setting,
    );
    return await runJourneyEngine(
      target,
      { isSurvey: true },
      { ...options, watch: { ...ONLY_PROGRESS, beginPhase }, needsNoVerdict: true },
    );
  } finally {
    progress.end();
  }
}

/** Removes `start.install` from the file, because `init` has already installed and started the service. */
export function asStarted(file: unknown, sandbox: unknown): unknown {
  const { install: _install, built: _built, ...start } = mapIn(file, ["start"]);
  if (Object.keys(start).length === 0) return file;
  return { ...mapIn(file, []), start: { ...start, ...(sandbox !== undefined && { sandbox }) } };
}

export function notATarget(mistakes: readonly { readonly message: string }[]): Failure {
  return new Failure("usage", `the file does not describe a target: ${mistakes[0]?.message}`);
}
