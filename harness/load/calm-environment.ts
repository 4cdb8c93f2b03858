/** Starts the environment that a load or a bench measures. */

import { join } from "node:path";
import { makeLogs } from "../history/report-directory.ts";
import type { Progress } from "../model/run/progress.ts";
import { secretsOf } from "../model/target/secrets.ts";
import type { Target } from "../model/target/target.ts";
import { type Backends, serversIn, urlOf } from "../service/backend.ts";
import { Environment, type OpenOptions } from "../service/environment.ts";
import { STORES } from "../service/stores/list.ts";

export interface StartOptions {
  readonly backends?: Partial<Backends>;
  /** The folder of the report, which also gets the logs. */
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

type Needs = Pick<OpenOptions, "usesLinks" | "isLoad" | "showsChanges" | "startsBaseline">;

export async function calmEnvironment(target: Target, options: StartOptions, needs: Needs) {
  const { backends = {}, directory, signal, progress } = options;
  const logs = join(directory, "logs");
  await makeLogs(logs);
  const secrets = secretsOf(target.file, serversIn(backends).flatMap(urlOf));
  const settings = {
    logs,
    secrets,
    signal,
    onStep: progress.step,
    stores: STORES,
    stage: "calm",
    isBench: true,
  } as const;
  return { environment: await Environment.open(target, { ...backends, ...settings, ...needs }), secrets };
}

/** Ctrl-C aborts only the start. Later the target must keep running, so that its effects can be read. */
export function untilStarted(interruption: AbortSignal): { readonly signal: AbortSignal; markStarted(): void } {
  const starting = new AbortController();
  const abort = (): void => starting.abort(interruption.reason);
  interruption.throwIfAborted();
  interruption.addEventListener("abort", abort);
  return { signal: starting.signal, markStarted: () => interruption.removeEventListener("abort", abort) };
}
