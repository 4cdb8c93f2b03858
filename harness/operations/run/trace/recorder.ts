/**
 * Records a service's statements, outgoing calls, and logs while a few small scenarios run in sequence. Recording never
 * delays a statement or call, and has no cost while it is off.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { TracedLog } from "../../../model/run/trace.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { COMMANDS_LOG } from "../../../service/commands.ts";
import { HeardSteps } from "../../../service/trace/heard.ts";
import { keptSteps, type TracedScenario } from "../../../service/trace/kept-steps.ts";
import { listen, storesOf } from "../../../service/trace/listen.ts";
import { followLogs, type LogSource } from "../../../service/trace/log-reader.ts";
import { withSearchedLines } from "../../../service/trace/searched-lines.ts";
import { withIds } from "../sending/request-identity.ts";
import type { Stage } from "../stage.ts";

/** How long the service must be idle before a trace ends. Work such as a late commit may follow a response. */
const QUIET_MS = 40;
const QUIET_WITHIN_MS = 400;

interface Recording {
  readonly heard: HeardSteps;
  readonly scenarios: (TracedScenario & { readonly log: () => Promise<readonly TracedLog[]> })[];
  readonly stop: () => void;
  /** Marks the end of the latest scenario's log output. */
  endLogs: () => Promise<void>;
}

/** The active recording of each environment. */
const recordings = new WeakMap<Stage["state"], Recording>();

/**
 * Runs `play` and records its trace. Recording continues until `recordTraces`, and no other scenario may run in the
 * environment meanwhile. `directory` is the run's folder, which contains the logs.
 */
export async function traced(
  stage: Stage,
  scenario: string,
  directory: string,
  play: (stage: Stage) => Promise<unknown>,
): Promise<void> {
  const recording = recordings.get(stage.state) ?? startRecording(stage);
  recordings.set(stage.state, recording);
  await recording.endLogs();
  const logs = await followLogs(directory, logSourcesOf(stage), (text) => redacted(text, stage.secrets));
  recording.endLogs = logs.end;
  recording.scenarios.push({ id: scenario, from: stage.now(), senders: new Map(), log: logs.read });
  const afterSteps = async (): Promise<void> => {
    await untilQuiet(recording.heard);
    // Stop collecting the replicas' logs now, because the recovery check that follows would fill them with its
    // requests.
    if (stage.name !== "calm") await logs.end(({ process }) => process.startsWith("replica "));
  };
  await play({ ...stage, afterSteps });
}

/**
 * Writes the trace of each scenario into the history. Call this function after the scenarios' background work has
 * ended.
 */
export async function recordTraces(stage: Stage): Promise<void> {
  const recording = recordings.get(stage.state);
  if (recording === undefined) return;
  recordings.delete(stage.state);
  recording.stop();
  await recording.endLogs();
  const { heard, scenarios } = recording;
  for (const [{ id, log }, { steps, isCut }] of keptSteps(heard, scenarios)) {
    const trace = {
      steps: withSearchedLines(steps, stage.target),
      isCut,
      ...storesOf(stage),
      ...(scenarios.length === 1 && { isAlone: true as const }),
      logs: await log(),
    };
    stage.journal.record({ type: "trace", at: stage.now(), scenario: id, trace });
  }
}

function startRecording(stage: Stage): Recording {
  const heard = new HeardSteps();
  const scenarios: Recording["scenarios"] = [];
  return { heard, scenarios, stop: listenToScenarios(stage, heard, scenarios), endLogs: async () => undefined };
}

/** Records the service's steps and the scenarios' requests, until the returned function is called. */
export function listenToScenarios(stage: Stage, heard: HeardSteps, scenarios: readonly TracedScenario[]): () => void {
  const stopSteps = listen(stage, heard);
  const stopRequests = stage.journal.listen((event) => {
    if (event.type !== "invoked") return;
    const { attempt } = event;
    scenarios.find(({ id }) => id === attempt.scenario)?.senders.set(attempt.id, withIds(stage, attempt));
  });
  return () => {
    stopRequests();
    stopSteps();
  };
}

function logSourcesOf({ name, target: { file }, running }: Stage): readonly LogSource[] {
  if (file.start === undefined) return [];
  const pathOf = (log: string): string => join("logs", name === "calm" ? "" : name, `${log}.log`);
  const { beside } = file.start;
  // All instances of a Docker Compose service write to the same log file.
  const workers = (running.workers?.all ?? []).map(({ name: process, given }) =>
    given in beside ? { process, file: pathOf(process) } : { process: given, file: pathOf(`service-${given}`) },
  );
  return [
    ...running.urls.map((_, replica) => ({ process: `replica ${replica}`, file: pathOf(`replica-${replica}`) })),
    ...new Map(workers.map((one) => [one.file, one])).values(),
    { process: "the command", file: pathOf(COMMANDS_LOG) },
  ];
}

async function untilQuiet(heard: HeardSteps): Promise<void> {
  const end = performance.now() + QUIET_WITHIN_MS;
  // Always wait at least once, because log lines pass through another process before they reach the file.
  do await sleep(QUIET_MS / 2);
  while ((heard.open > 0 || performance.now() - heard.activeAt < QUIET_MS) && performance.now() < end);
}
