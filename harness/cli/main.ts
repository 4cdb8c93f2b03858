#!/usr/bin/env node
/** The command line. Each command has its own file. This one lists them, and turns errors into exit codes. */
import { Command, CommanderError } from "commander";
import { version } from "../api/package.ts";
import { exitCodes, reportFailure } from "./exit.ts";

/** Loading code takes most of a short command's time, so only the command that was given is loaded. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  run: async () => (await import("./run.ts")).runCommand(),
  init: async () => (await import("./init/init.ts")).initCommand(),
  detect: async () => (await import("./detect.ts")).detectCommand(),
  contract: async () => (await import("./contract.ts")).contractCommand(),
  explore: async () => (await import("./explore.ts")).exploreCommand(),
  replay: async () => (await import("./replay.ts")).replayCommand(),
  report: async () => (await import("./report.ts")).reportCommand(),
  again: async () => (await import("./again.ts")).againCommand(),
  check: async () => (await import("./check.ts")).checkCommand(),
  matrix: async () => (await import("./matrix/matrix.ts")).matrixCommand(),
  zoo: async () => (await import("./zoo/zoo.ts")).zooCommand(),
  bench: async () => (await import("./bench/bench.ts")).benchCommand(),
  client: async () => (await import("./client/client.ts")).clientCommand(),
  serve: async () => (await import("./client/serve.ts")).serveCommand(),
  stutter: async () => (await import("./client/stutter.ts")).stutterCommand(),
  list: async () => (await import("./list.ts")).listCommand(),
};

const program = new Command("idemproof")
  .description("Proves, or disproves, that an HTTP API keeps the promise of its idempotency keys")
  .version(version)
  .showHelpAfterError("(idemproof --help lists the commands and their options)")
  .exitOverride();
const [given = ""] = process.argv.slice(2);
// Help lists all commands, and so does the message for an unknown name.
const isKnown = Object.hasOwn(COMMANDS, given);
for (const [name, command] of Object.entries(COMMANDS)) {
  if (!isKnown || name === given) program.addCommand((await command()).exitOverride());
}

// A reader such as `head` may close the pipe early. That changes no verdict. Any other write error is reported.
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") return;
    process.once("exit", () => {
      process.exitCode = exitCodes.usage;
    });
    if (stream === process.stdout) console.error(`idemproof: the output cannot be written (${error.message})`);
  });
}

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : exitCodes.usage;
  else process.exitCode = reportFailure(error);
}
