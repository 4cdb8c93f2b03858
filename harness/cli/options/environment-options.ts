/** Where a run gets PostgreSQL and Toxiproxy, and whether it starts without a sandbox. */

import { type Command, InvalidArgumentError } from "commander";
import { backendIn, type ChosenServer, expectedBackend } from "../../api/run/backends.ts";
import type { Backend } from "../../environment/backend.ts";

export function addEnvironmentOptions(command: Command): Command {
  return addDatabaseOption(command).option(
    "--toxiproxy <where>",
    "which Toxiproxy to use: embedded (default), container, or the URL of one on this machine",
    backendFor("toxiproxy"),
  );
}

export function addDatabaseOption(command: Command): Command {
  return command
    .option(
      "--database <where>",
      "which PostgreSQL to use: embedded (default), container, or the URL of a server, where each run creates its own database",
      backendFor("database"),
    )
    .option(
      "--skip-address-check",
      "where no sandbox protects the servers and files that the project names, start anyway",
    );
}

function backendFor(server: ChosenServer): (text: string) => Backend {
  return (text) => {
    const backend = backendIn(text, server);
    if (backend === null) throw new InvalidArgumentError(`Expected ${expectedBackend(server)}.`);
    return backend;
  };
}
