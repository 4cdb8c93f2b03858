/** Everything that a plan needs to run: the running target, its ground truth, the clock, and the history writer. */

import { randomBytes } from "node:crypto";
import type { RunningTarget } from "../environment/running-target.ts";
import type { StageName } from "../model/run/event.ts";
import type { LoadLimits } from "../model/run/load.ts";
import type { Micros } from "../model/target/operation.ts";
import type { Target } from "../model/target/target.ts";
import { type GroundTruthOptions, GroundTruthProbe } from "../probes/ground-truth.ts";
import type { Journal } from "../recording/journal.ts";
import { sqlAt } from "../stores/list.ts";
import { CallerSessions } from "./sending/caller-sessions.ts";
import type { OperationSetups } from "./sending/operation-setups.ts";
import { BackgroundClients } from "./sending/retrying-client.ts";
import { SentNames } from "./sending/sent-names.ts";
import { SetupRows } from "./sending/setup-rows.ts";

export interface Stage {
  readonly name: StageName;
  readonly runId: string;
  readonly target: Target;
  readonly running: RunningTarget;
  readonly journal: Journal;
  readonly books: GroundTruthProbe;
  readonly secrets: readonly string[];
  readonly now: () => Micros;
  /** Aborts when the run must stop. */
  readonly signal: AbortSignal;
  /** How long to wait for a response. */
  readonly timeoutMs: number;
  readonly load?: LoadLimits;
  /** Keys that were sent, to find their records. */
  readonly keys: SentNames;
  /** The callers' logins in this environment. */
  readonly sessions: CallerSessions;
  /** What the operations act on, and how the ground truth shows it. */
  readonly setups: OperationSetups;
  readonly setupRows: SetupRows;
  /** Clients that still wait for a key after their scenario. */
  readonly background: BackgroundClients;
}

/** Makes the markers of a run unique. The ground truth may hold rows of other runs. */
export function newRunId(): string {
  return `ip${randomBytes(4).toString("hex")}`;
}

/** The only way to create a `Stage`. It adds the target's ground truth and an empty list of sent keys. */
export function openStage(
  parts: Omit<Stage, "books" | "keys" | "background" | "sessions" | "setups" | "setupRows">,
): Stage {
  const { target, running, secrets, signal, runId, timeoutMs } = parts;
  const keys = new SentNames();
  const sessions = new CallerSessions({ target, running, url: running.urls[0], secrets, timeoutMs, signal });
  const { setups } = sessions;
  const setupRows = new SetupRows(setups);
  const books = new GroundTruthProbe({
    ...sourcesOf(parts),
    processor: running.processor,
    ofOperations: (source, rows) => setupRows.ofOperations(source, rows),
    isOurs: (reference) => reference.startsWith(runId),
    isOurKey: (key) => keys.has(key),
  });
  return { ...parts, books, keys, sessions, setups, setupRows, background: new BackgroundClients() };
}

/** Reads `effects` and `totals` as their sources return them. */
export function allRowsOf(stage: Stage): GroundTruthProbe {
  return new GroundTruthProbe({ ...sourcesOf(stage), isOurs: () => true, isOurKey: () => false });
}

function sourcesOf({
  target,
  running,
  secrets,
  signal,
}: Pick<Stage, "target" | "running" | "secrets" | "signal">): Omit<GroundTruthOptions, "isOurs" | "isOurKey"> {
  return {
    file: target.file,
    urls: running.urls,
    directory: target.directory,
    databases: running.databases,
    names: running.names,
    sqlAt: (url) => sqlAt(url, { directory: target.directory, names: running.names }),
    secrets,
    signal,
  };
}
