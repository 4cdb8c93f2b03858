/**
 * Runs the proposed target file with one scenario and no faults, to learn what a retry writes. Uses the same judge as
 * `idemproof run`.
 */

import { setMaxListeners } from "node:events";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type RunOptions, run } from "../../api/run/engine.ts";
import { type EngineChoices, engineOptionsOf } from "../../api/run/engine-options.ts";
import { CONCURRENCY, sizeOf } from "../../api/run/run-size.ts";
import { loadScenarios } from "../../api/scenarios.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { Failure } from "../../core/fail.ts";
import { removedAtEnd } from "../../history/removed-at-end.ts";
import { onRequest } from "../../http/burst/opened-requests.ts";
import { TIMEOUT_MS } from "../../http/traffic.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { YamlSource } from "../../target-file/text/yaml-source.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import type { Given } from "../proposal/proposal.ts";

/**
 * The request budget per operation and caller. It covers the plain requests at the start of a run, and the scenario.
 */
export const RUN_REQUESTS = 100;
/** Extra budget for requests that are in flight when the run is stopped. */
export const RUN_REQUESTS_SPARE = CONCURRENCY;

export interface ShortRun {
  /** A `Failure` if the run did not begin or was stopped. */
  readonly judgement: Judgement | Failure;
  readonly requests: number;
}

interface Setting extends EngineChoices {
  /** The folder of the target file. */
  readonly directory: string;
  /** The run is stopped before it sends more requests than this. */
  readonly requestsMax: number;
  /** Overrides `start.sandbox`, which the user may have switched off. */
  readonly sandbox?: unknown;
  readonly part?: "deliveries";
}

export function settingOf({ place, directory = "." }: Given, options: InitOptions, requestsMax: number): Setting {
  return {
    directory,
    requestsMax,
    allowHost: options.allowHost ?? [],
    sandbox: valueIn(place, ["start", "sandbox"]),
    ...("start" in place && { database: databaseOf(options, true) }),
  };
}

/** `text` is the content of a target file. */
export async function shortRun(text: string, setting: Setting): Promise<ShortRun> {
  const interrupted = interruption();
  const limit = new AbortController();
  let requests = 0;
  const outcome = async (): Promise<Judgement> => {
    const target = parseTarget(
      asStarted(new YamlSource(text).value, setting.sandbox),
      setting.directory,
      notATarget,
      setting.part,
    );
    using _ = onRequest(({ method, path }) => {
      // Ready checks do not count, because they repeat for as long as a replica needs to start.
      if (`${method} ${path}` !== target.file.start?.ready) requests += 1;
      if (requests > setting.requestsMax - RUN_REQUESTS_SPARE) limit.abort();
    });
    const signal = AbortSignal.any([interrupted, limit.signal]);
    setMaxListeners(0, signal);
    return await judged(target, setting, signal, await loadScenarios(["retry-after-answer"]));
  };
  const stopped = new Failure("not-ready", "it needed more requests than init had announced");
  const judgement = await outcome().catch((error: unknown) => {
    if (error instanceof Failure) return error;
    if (limit.signal.aborted) return stopped;
    throw error;
  });
  interrupted.throwIfAborted();
  return { requests, judgement: limit.signal.aborted ? stopped : judgement };
}

export async function judged(
  target: DescribedTarget,
  choices: EngineChoices,
  signal: AbortSignal,
  scenarios: readonly Scenario[],
  more: Pick<RunOptions, "watch" | "needsNoVerdict"> = {},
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
    return await run(target, scenarios, { ...options, isPlain: true, ...more });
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
