/** `run --keep`: leaves a failed run's databases and replicas running, so that a person can look into them. */

import { once } from "node:events";
import { join } from "node:path";
import { shownPath } from "../api/reports/shown-path.ts";
import type { RunningEnvironments } from "../api/run/run-options.ts";
import { expectSignal } from "../api/terminal/interruption.ts";
import { shellWord } from "../core/shell-word.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import type { StageName } from "../model/run/event.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import type { RunningTarget } from "../service/running-target.ts";
import { type Database, databasesIn } from "../service/store.ts";
import { STORES } from "../service/stores/list.ts";
import type { Store } from "../service/stores/store.ts";

/** Prints how to connect, and resolves when the user stops the command. The run then ends everything as always. */
export async function keepUntilStopped(
  judgement: Judgement,
  copies: RunningEnvironments,
  directory: string,
  signal: AbortSignal,
): Promise<void> {
  const failed = failedOn(judgement);
  const lines = [...copies].flatMap(([name, copy]) => {
    const scenarios = failed.get(name);
    return scenarios
      ? [`  the environment that failed in ${scenarios.join(", ")}`, ...placeLines(name, copy, directory)]
      : [];
  });
  const stop = `To stop them, press Ctrl-C or run: kill ${process.pid}`;
  console.error(withoutEnvironment(["Still running after the failure:", ...lines, stop].join("\n")));
  await untilStopped(signal);
}

export async function untilStopped(signal: AbortSignal): Promise<void> {
  expectSignal();
  // The timer keeps the process alive, which waiting for a signal does not.
  const alive = setInterval(() => undefined, 60_000);
  if (!signal.aborted) await once(signal, "abort");
  clearInterval(alive);
  console.error("stopping the databases and replicas");
}

/** The failed scenarios of each environment. */
function failedOn({ history, invariants }: Judgement): ReadonlyMap<StageName, readonly string[]> {
  const failed = new Set(invariants.flatMap(({ violations }) => violations.map(({ scenario }) => scenario)));
  const byStage = new Map<StageName, string[]>();
  for (const { scenario } of history.scenarios) {
    if (failed.has(scenario.id)) byStage.set(scenario.stage, [...(byStage.get(scenario.stage) ?? []), scenario.id]);
  }
  return byStage;
}

/** Where the replicas, the databases, and the logs of an environment are. */
export function placeLines(name: StageName, { urls, databases }: RunningTarget, directory: string): readonly string[] {
  const logs = join(shownPath(directory), "logs", name === "calm" ? "" : name);
  return [
    ...urls.map((url, replica) => `    replica ${replica}  ${url.origin}`),
    ...databasesIn(STORES, databases).map((database) => `    ${database.name}   ${clientLine(database)}`),
    `    logs       ${logs}`,
  ];
}

/** A command that connects to the database. It has no password: the client asks for it. */
function clientLine({ store, url: text }: Database<Store>): string {
  const url = new URL(text);
  url.password = "";
  for (const name of ["password", "sslpassword"]) url.searchParams.delete(name);
  return store.clientCommand(url).map(shellWord).join(" ");
}
