/**
 * Measures Idemproof's own processes from the inside. `NODE_OPTIONS` loads this file into all Node.js processes of a
 * run. The command line and each of its workers log one line at their exit.
 */
import { subscribe } from "node:diagnostics_channel";
import { appendFileSync, readFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

export interface Usage {
  /** The CPU time of the process and its threads. Excludes the service and the stores. */
  readonly cpuSeconds: number;
  /** How often journeys read the database, apart from the round trips that restore it. */
  readonly readings: number;
}

const LOG = "IDEMPROOF_TEST_USAGE";
const OWN_PROGRAM = /\/harness\/(cli\/main|api\/run\/workers\/worker-process)\.js$/;

const log = process.env[LOG];
if (log && isMainThread && OWN_PROGRAM.test(process.argv[1] ?? "")) logAtExit(log);

/** The environment variables that make a command log to `path`. */
export function usageVariables(path: string): Record<string, string> {
  return { [LOG]: path, NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${import.meta.url}`.trim() };
}

/** One entry for each process that exited by itself. */
export function readUsage(path: string): readonly Usage[] {
  const lines = readFileSync(path, "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as Usage);
}

function logAtExit(path: string): void {
  let readings = 0;
  subscribe("idemproof:reading", () => {
    readings += 1;
  });
  process.once("exit", () => {
    const { user, system } = process.cpuUsage();
    const usage: Usage = { cpuSeconds: (user + system) / 1e6, readings };
    appendFileSync(path, `${JSON.stringify(usage)}\n`);
  });
}
