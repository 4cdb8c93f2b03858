/** `idemproof client [client.yaml] -- <command>`: judges how a program retries against a server that fails on purpose. */
import { Command, InvalidArgumentError } from "commander";
import { failingRunner, SILENCE_MS } from "../../clients/play/failing-runner.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { durationMs } from "../options/duration.ts";
import { addProgramOptions, chosenProgram, type ProgramOptions } from "./client-options.ts";
import { runProgram } from "./client-run.ts";

interface ClientOptions extends ProgramOptions {
  readonly allow?: readonly string[];
  readonly sandbox: boolean;
}

export function clientCommand(): Command {
  const command = new Command("client");
  return addProgramOptions(command)
    .option(
      "--timeout <time>",
      `how long the client may run without sending a request (default: ${SILENCE_MS / 1000}s)`,
      durationMs,
    )
    .option("--allow <address>", "let the program use this host:port or file (repeatable)", allowed)
    .option("--no-sandbox", "let the program reach every server, and change every file")
    .action(async (words: readonly string[], options: ClientOptions) => {
      const chosen = await chosenProgram("client", words, options);
      const sandbox = options.sandbox ? { allow: options.allow ?? [] } : undefined;
      const runner = failingRunner(chosen.client, options.timeout);
      process.exitCode = await runProgram(runner, { ...chosen, sandbox }, options);
    });
}

function allowed(entry: string, earlier: readonly string[] = []): readonly string[] {
  if (allowedBy(entry) !== null) return [...earlier, entry];
  throw new InvalidArgumentError(
    "Expected an address with a port such as localhost:9080, or a path such as ./keys.db.",
  );
}
