/** Defines the options of `client`, `stutter`, and `serve`, and reads which program to test from the command line. */
import { type Command, InvalidArgumentError } from "commander";
import { ownCommand } from "../../api/own-command.ts";
import { collect, several } from "../../api/terminal/repeatable-options.ts";
import { type ClientChoices, readClient } from "../../clients/client-file.ts";
import type { ClientRunOptions } from "../../clients/play/run-client.ts";
import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { ClientFacts } from "../../model/client/client-history.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { folderPath, upTo } from "../options/options.ts";

export const URL_VARIABLE = "API_URL";

export interface ServerOptions extends ClientChoices {
  readonly port?: number;
}

export interface ProgramOptions extends ServerOptions {
  readonly urlVariable: string;
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly known?: readonly string[];
  readonly timeout?: number;
  readonly reportDir: string;
  readonly json?: boolean;
}

export type ChosenProgram = Pick<ClientRunOptions, "client" | "program" | "name" | "command">;

export function addServerOptions(command: Command): Command {
  return command
    .option("--contract <id>", "the API's idempotency contract, from `idemproof list contracts` (default: strict)")
    .option("--port <number>", "listen on this port of 127.0.0.1 (default: a free one)", upTo(65_535, 0))
    .option("--tls", "use HTTPS, with a test certificate");
}

export function addProgramOptions(command: Command): Command {
  return addServerOptions(command)
    .usage("[options] [client.yaml] [-- command]")
    .argument(
      "[words...]",
      "what to test: a client file, a command after --, or both, as in 'client.yaml -- node pay.js'",
    )
    .option(
      "--url-variable <name>",
      "the environment variable that gives the tested program its URL",
      variableName,
      URL_VARIABLE,
    )
    .option("--only <scenario>", "run only these scenarios, after the fault-free one (repeatable)", several)
    .option("--except <scenario>", "skip these scenarios (repeatable, or comma-separated)", several)
    .option("--known <report.json>", "accept the failures in this report (repeatable)", collect)
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest")
    .option("--json", "print the result as JSON");
}

/** `words`: the arguments before and after `--`, which Commander joins. */
export async function chosenProgram(
  mode: ClientFacts["mode"],
  words: readonly string[],
  options: ProgramOptions,
): Promise<ChosenProgram> {
  const all = process.argv.slice(3);
  const dashes = all.includes("--") ? all.indexOf("--") : all.length;
  const typed = all.slice(dashes + 1);
  const paths = words.slice(0, words.length - typed.length);
  if (paths.length > 1) {
    throw new Failure("usage", `found ${paths.join(" ")}, expected one client file. Put -- before a command`);
  }
  const client = await readClient(paths[0], options);
  // A single quoted argument is run as a shell command.
  const command = typed.length > 1 ? typed : (typed[0] ?? client.file.command);
  if (command === undefined) {
    throw new Failure(
      "usage",
      "found no program to start, expected its command after --, such as `-- node pay.js`, or `command` in a client file",
    );
  }
  const own = all.slice(0, dashes).filter((word, index) => !/^--only(=|$)/.test(word) && all[index - 1] !== "--only");
  const line = (parts: readonly string[]): string => withoutEnvironment(parts.map(shellWord).join(" "));
  return {
    client,
    program: {
      command,
      directory: typed.length > 0 ? process.cwd() : client.directory,
      urlVariable: options.urlVariable,
    },
    name: withoutEnvironment(client.file.name ?? [command].flat().join(" ")).replace(/\s+/g, " "),
    command: [`${ownCommand(mode)} ${line(own)}`.trim(), line(all.slice(dashes))],
  };
}

function variableName(text: string): string {
  if (/^[A-Za-z_]\w*$/.test(text)) return text;
  throw new InvalidArgumentError("Expected the name of a variable, such as STRIPE_API_BASE.");
}
