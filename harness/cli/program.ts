/** The command line. Each command has its own file. This one loads it, and turns errors into exit codes. */
import { Command, CommanderError } from "commander";
import { version } from "../api/package.ts";
import { COMMANDS } from "./commands.ts";
import { exitCodes } from "./exit.ts";

const program = new Command("idemproof")
  .description("Tests whether an HTTP API keeps the promise of its idempotency keys")
  .version(version)
  .configureHelp({
    subcommandTerm: (command) => `${command.name()} ${command.usage().replace("[options]", "").trim()}`,
  })
  .showHelpAfterError("(idemproof --help lists the commands and their options)")
  .exitOverride();
// Loads only the commands that the arguments name, since no other can run or show its options. A name after `help` or
// `--` counts too.
const given = process.argv.slice(2).find((word) => word !== "help" && word !== "--");
for (const { name, group, usage, description, load } of COMMANDS) {
  const command = name === given ? await load() : new Command(name).usage(usage);
  program.addCommand(command.description(description).helpGroup(`${group}:`).exitOverride());
}
program.commandsGroup("Look up:").helpCommand("help [command]", "show the options of a command");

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
  else process.exitCode = (await import("./output/report-failure.ts")).reportFailure(error);
}
