/** `--database` and `--toxiproxy`: where the lab gets PostgreSQL and Toxiproxy. */

import { type Command, InvalidArgumentError } from "commander";
import { backendIn, expectedBackend, type LabChoices } from "../../api/backends.ts";
import type { Backend } from "../../lab/backend.ts";

export function addLabOptions(command: Command): Command {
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

function backendFor(server: keyof LabChoices): (text: string) => Backend {
  return (text) => {
    const backend = backendIn(text, server);
    if (backend === null) throw new InvalidArgumentError(`Expected ${expectedBackend(server)}.`);
    return backend;
  };
}
