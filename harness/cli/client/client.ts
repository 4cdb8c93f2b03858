/** `idemproof client [client.yaml] -- <command>`: judges how a program retries against a server that fails on purpose. */
import { Command } from "commander";
import { failingRunner, SILENCE_MS } from "../../clients/play/failing-runner.ts";
import { durationMs } from "../options/duration.ts";
import { addProgramOptions, chosenProgram, type ProgramOptions } from "./client-options.ts";
import { runProgram } from "./client-run.ts";

export function clientCommand(): Command {
  const command = new Command("client");
  return addProgramOptions(command)
    .option(
      "--timeout <time>",
      `how long the client may run without sending a request (default: ${SILENCE_MS / 1000}s)`,
      durationMs,
    )
    .action(async (words: readonly string[], options: ProgramOptions) => {
      const chosen = await chosenProgram("client", words, options);
      process.exitCode = await runProgram(failingRunner(chosen.client, options.timeout), chosen, options);
    });
}
