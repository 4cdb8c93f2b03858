/** Runs the command of a suite once, and ends it if it hangs. */

import { copyFile, mkdir } from "node:fs/promises";
import { dirname, relative } from "node:path";
import { counted } from "../../../core/counted.ts";
import { spanText } from "../../../core/span-text.ts";
import { secretsOf } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import { exitInWords } from "../../../service/process/exit-in-words.ts";
import { logText } from "../../../service/process/log-excerpt.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { until } from "../../../service/until.ts";
import { redactAgain } from "../record-test.ts";
import type { SuiteDatabase } from "./database/suite-database.ts";
import { suiteVariablesOf } from "./suite-variables.ts";
import { failureCountIn, firstErrorIn } from "./test-results.ts";

const WHOLE_MS = 2 * 3_600_000;
const LOOK_EVERY_MS = 50;

export interface SuiteSetting {
  readonly target: Target;
  /** The service, which was started with the options of `database`. */
  readonly running: RunningTarget;
  readonly database: SuiteDatabase;
  readonly signal: AbortSignal;
  readonly tell: (progress: string) => void;
}

export interface SuiteEnd {
  /** The path of the suite's output, from the working directory. */
  readonly log: string;
  /** Empty if the suite has passed. */
  readonly firstError: string;
  /** Such as `ended with exit code 1 and 4 failing tests`. */
  readonly end: string;
  readonly hasPassed: boolean;
  readonly isHanging: boolean;
}

/** The output is kept at `logCopy`. `hookAt` returns when a hook last sent a message, by `performance.now()`. */
export async function runSuiteCommand(
  command: string,
  { target, running, database, signal }: SuiteSetting,
  logCopy: string,
  timeoutMs: number,
  hookAt: () => number,
): Promise<SuiteEnd> {
  const [service] = running.urls;
  if (service === undefined || running.commands === undefined) throw new Error("a suite needs a started service");
  await database.reset();
  const began = performance.now();
  // If the service runs in a copy whose config files have the addresses of the run, the suite needs that copy too.
  const [entering = ""] = /^\. \$\{files\}\/\S+ && /.exec(target.file.start?.command ?? "") ?? [];
  // A bare `pytest` must come from the virtual environment of the service, even if the shell has not activated it.
  const [venv = ""] = /(?<=^| )(\.\.\/)*\.?v?env\/bin(?=\/)/.exec(target.file.start?.command ?? "") ?? [];
  const stores = Object.keys(running.databases).filter(
    (one) => one === "postgres" || running.ownServers?.includes(one),
  );
  // The hooks lead connections with a fixed address to these ports.
  const ports = ["postgres", "mysql", "redis"]
    .filter((one) => stores.includes(one))
    .map((one) => [`IDEMPROOF_${one.toUpperCase()}_PORT`, `\${${one}.port}`]);
  const variables = { ...suiteVariablesOf(target, stores), ...Object.fromEntries(ports) };
  const { process, log } = await running.commands.startTest(
    `${entering}export PATH="${venv && `$PWD/${venv}:`}$PATH:$PWD/node_modules/.bin"; ${command}`,
    service,
    variables,
  );
  const isSilent = () => performance.now() - Math.max(began, hookAt(), database.activeAt) > timeoutMs;
  await until(() => process.exit !== null || signal.aborted || isSilent(), WHOLE_MS, LOOK_EVERY_MS);
  const { exit } = process;
  const limit = isSilent()
    ? `${timeoutMs / 1000} s without a request or a statement (if it is only slow, raise its timeoutMs)`
    : `${spanText(WHOLE_MS)} (let its command run fewer tests)`;
  if (exit === null) await process.signal("SIGKILL");
  await process.exited;
  signal.throwIfAborted();
  await redactAgain(log, secretsOf(target.file));
  // In a read-only project, only the log of this run remains.
  const kept = await mkdir(dirname(logCopy), { recursive: true })
    .then(() => copyFile(log, logCopy))
    .then(
      () => logCopy,
      () => log,
    );
  const output = await logText(log);
  const [failures, hasPassed] = [failureCountIn(output), exit?.code === 0];
  const end =
    exit === null
      ? `was ended after ${limit}`
      : `ended with ${exitInWords(exit)}${failures > 0 ? ` and ${counted(failures, "failing test")}` : ""}`;
  return {
    log: relative(".", kept),
    firstError: hasPassed ? "" : firstErrorIn(output),
    end,
    hasPassed,
    isHanging: exit === null,
  };
}
