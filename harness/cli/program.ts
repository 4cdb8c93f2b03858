/** The command line. Each command has its own file. This one loads it, and turns errors into exit codes. */
import { Command, CommanderError } from "commander";
import { version } from "../api/package.ts";
import { exitCodes } from "../core/exit.ts";
import { COMMANDS } from "./commands.ts";

const program = new Command("idemproof")
  .description("Tests that a retry, a double click, or a redelivered webhook does not create a second order or payment")
  .version(version)
  .configureHelp({
    subcommandTerm: (command) => `${command.name()} ${command.usage().replace("[options]", "").trim()}`,
  })
  .showHelpAfterError("(idemproof --help lists the commands and their options)")
  .exitOverride()
  .hook("preAction", async (_, command) => (await import("./hooks.ts")).beforeCommand(command))
  .hook("postAction", async (_, command) => (await import("./hooks.ts")).afterCommand(command));
// Finds the requested command, so that only its code is loaded. Its name may also follow `help` or `--`.
const given = process.argv.slice(2).find((word) => word !== "help" && word !== "--");
for (const { name, group, usage, description, load } of COMMANDS) {
  const command =
    name === given
      ? (await import("./help/grouped-help.ts")).withGroupedHelp(await load())
      : new Command(name).usage(usage);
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

// A stream to a file does not count its bytes, so this notes whether the command has printed anything.
let hasPrinted = false;
process.stdout.write = new Proxy(process.stdout.write, {
  apply: (write, stream, words) => {
    hasPrinted = true;
    return Reflect.apply(write, stream, words);
  },
});

try {
  // Drops `help` before a misspelt command. Commander suggests a name for `rnu`, but not for `help rnu`.
  const isMisspelt =
    process.argv[2] === "help" && /^\w/.test(given ?? "") && COMMANDS.every(({ name }) => name !== given);
  await program.parseAsync(isMisspelt ? process.argv.toSpliced(2, 1) : process.argv);
} catch (error) {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : exitCodes.usage;
    const hint = error.exitCode === 0 ? "" : (await import("./output/did-you-mean.ts")).didYouMean(error.message);
    if (hint !== "") console.error(hint);
  } else process.exitCode = (await import("./output/report-failure.ts")).reportFailure(error);
  const command = program.commands.find((one) => one.name() === given);
  if (command && !hasPrinted) await (await import("./output/error-summary.ts")).summariseError(error, command);
}
