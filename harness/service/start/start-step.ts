/** Runs a command of `start` that must end with exit code 0 before the start goes on. */
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import { redacted } from "../../model/target/secrets.ts";
import { unlessAborted } from "../abort.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { failedLines, logText } from "../process/log-excerpt.ts";
import type { Exit, Reaper } from "../process/reaper.ts";
import { sayOnce } from "../sandbox/say-once.ts";
import type { Database } from "../store.ts";
import { endOfLog, fixLine, likelyFix } from "./likely-fix.ts";
import { Patience } from "./patience.ts";
import { remarksIn } from "./sql-command.ts";
import { type CommandOptions, type Names, targetCommand } from "./target-command.ts";

export interface StepOptions extends CommandOptions {
  readonly logs: string;
  readonly names: Names;
  readonly databases?: readonly Database[];
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
}

export async function runStep(
  reaper: Reaper,
  options: StepOptions,
  step: "install" | "migrate" | "prepare" | "seed",
  command: string | undefined,
): Promise<void> {
  if (command === undefined) return;
  const { start, secrets, signal } = options;
  signal.throwIfAborted();
  options.onStep(`running start.${step}`);
  const log = join(options.logs, `${step}.log`);
  const process = await reaper.start({
    ...targetCommand(options, command, options.names, log),
    isStep: step !== "install",
  });
  const patience = new Patience({ process, databases: options.databases }, start.prepareMs, (progress) =>
    options.onStep(`running start.${step}: ${progress}`),
  );
  const exited = unlessAborted(signal, process.exited);
  let exit: Exit | null;
  do exit = await withTimeLimit(exited, patience.betweenLooksMs);
  while (exit === null && !(await patience.isOver()));
  if (exit?.code === 0) {
    for (const remark of remarksIn(await logText(log), `${step}.log`)) sayOnce(remark);
    return;
  }
  const how = exit === null ? `was not done ${patience.inWords("start.prepareMs")}` : `ended with ${exitInWords(exit)}`;
  const lines = await failedLines(process);
  const fix = likelyFix(await endOfLog(log)) ?? undefined;
  throw new Failure(
    "not-ready",
    `start.${step} (${redacted(command, secrets)}) ${how}; its last lines:\n${lines}${fixLine(fix?.text)}`,
    // No second try for an installation, which uses no store, or for a step that hung, which would hang again.
    {
      step,
      exitCode: exit?.code,
      log: lines,
      fix,
      service: step === "install" || exit === null ? undefined : { at: "step" },
    },
  );
}
