/**
 * Starts the service again and sends it fault-free requests. At most one of table watching, the store proxy, and
 * Toxiproxy is enabled.
 */
import { devNull } from "node:os";
import { join } from "node:path";
import type { Failure } from "../../../core/fail.ts";
import { Journal } from "../../../history/journal.ts";
import type { Progress } from "../../../model/run/progress.ts";
import { newRunId } from "../../../model/run/run-id.ts";
import { secretsOf } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import { type Backends, serversIn, urlOf } from "../../../service/backend.ts";
import { Environment } from "../../../service/environment.ts";
import type { ChangeLog } from "../../../service/stores/changes/change-log.ts";
import { STORES } from "../../../service/stores/list.ts";
import { lastingFailure, notReadyOnly } from "../calibration/clean-requests.ts";
import { keyFormOf } from "../calibration/key-quotes.ts";
import { openStage, type Stage } from "../stage.ts";
import { openLogs } from "../tables/open-logs.ts";
import type { Suspect } from "./suspects.ts";

export interface TrialOptions {
  readonly backends?: Partial<Backends>;
  /** The report directory. */
  readonly directory: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly progress: Pick<Progress, "step">;
}

/** Resolves to null if the service works. */
export function failureWith(suspect: Suspect | null, target: Target, options: TrialOptions): Promise<Failure | null> {
  return trial(suspect, target, options).catch(notReadyOnly);
}

async function trial(suspect: Suspect | null, target: Target, options: TrialOptions): Promise<Failure | null> {
  const { backends = {}, directory, timeoutMs, signal } = options;
  const secrets = secretsOf(target.file, serversIn(backends).flatMap(urlOf));
  await using environment = await Environment.open(target, {
    ...backends,
    stores: STORES,
    stage: "calm",
    logs: join(directory, "logs", "second-try"),
    secrets,
    signal,
    onStep: () => undefined,
    usesLinks: false,
    ...(suspect && { [suspect.option]: true }),
  });
  await using journal = new Journal(devNull);
  const began = performance.now();
  const now = (): number => Math.round((performance.now() - began) * 1000);
  const parts = { runId: newRunId(), target, running: environment.target, journal, secrets, now, signal, timeoutMs };
  const opened = openStage({ ...parts, name: "calm" });
  await opened.sessions.open();
  const stage = { ...opened, target: { ...target, contract: (await keyFormOf(opened)).contract } };
  // As in a run, send the first requests before opening the change logs. Every trial sends the same number of requests.
  const first = await lastingFailure(stage, "first");
  if (first !== null) return first;
  return suspect?.option === "showsChanges"
    ? await whileWatched(stage, backends.database?.kind !== "url")
    : await lastingFailure(stage, "second");
}

async function whileWatched(stage: Stage, isOwnServer: boolean): Promise<Failure | null> {
  const logs: ChangeLog[] = [];
  try {
    await openLogs(stage, isOwnServer, logs);
    return await lastingFailure(stage, "second");
  } finally {
    await Promise.all(logs.map((log) => log[Symbol.asyncDispose]()));
  }
}
