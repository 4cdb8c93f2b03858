/** `--database` and `--toxiproxy`: where the lab gets PostgreSQL and Toxiproxy. */

import { type Command, InvalidArgumentError } from "commander";
import { backendIn, type EnvironmentChoices, expectedBackend } from "../../api/backends.ts";
import type { Backend } from "../../environment/backend.ts";

export function addEnvironmentOptions(command: Command): Command {
  return addDatabaseOption(command).option(
    "--toxiproxy <where>",
    "the lab's Toxiproxy: embedded (default), container, or the URL of one on this machine",
    backendFor("toxiproxy"),
  );
}

export function addDatabaseOption(command: Command): Command {
  return command.option(
    "--database <where>",
    "the lab's PostgreSQL: embedded (default), container, or the URL of a server, where each run creates its own database",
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
