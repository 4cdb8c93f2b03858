/** `--database` and `--toxiproxy`: where a run gets PostgreSQL and Toxiproxy. */

import { type Command, InvalidArgumentError } from "commander";
import { backendIn, type EnvironmentChoices, expectedBackend } from "../../api/backends.ts";
import type { Backend } from "../../environment/backend.ts";

export function addEnvironmentOptions(command: Command): Command {
  return addDatabaseOption(command).option(
    "--toxiproxy <where>",
    "which Toxiproxy to use: embedded (default), container, or the URL of one on this machine",
    backendFor("toxiproxy"),
  );
}

export function addDatabaseOption(command: Command): Command {
  return command.option(
    "--database <where>",
    "which PostgreSQL to use: embedded (default), container, or the URL of a server, where each run creates its own database",
    backendFor("database"),
  );
}

function backendFor(server: keyof EnvironmentChoices): (text: string) => Backend {
  return (text) => {
    const backend = backendIn(text, server);
    if (backend === null) throw new InvalidArgumentError(`Expected ${expectedBackend(server)}.`);
    return backend;
  };
}
