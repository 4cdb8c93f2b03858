/** Where a run gets PostgreSQL and Toxiproxy, and whether it starts without a sandbox. */

import { type Command, InvalidArgumentError } from "commander";
import { backendIn, type ChosenServer, expectedBackend } from "../../api/run/backends.ts";
import type { Backend } from "../../service/backend.ts";

export function addEnvironmentOptions(command: Command): Command {
  return addDatabaseOption(command).option(
    "--toxiproxy <where>",
    "which Toxiproxy to use: embedded (default), container, or a local URL",
    backendFor("toxiproxy"),
  );
}

export function addDatabaseOption(command: Command): Command {
  return command
    .option(
      "--database <where>",
      "where a run creates its PostgreSQL database: embedded (default), container, or a server's URL",
      backendFor("database"),
    )
    .option(
      "--skip-address-check",
      "start even if the service has no sandbox and may reach your real servers or files",
    );
}

function backendFor(server: ChosenServer): (text: string) => Backend {
  return (text) => {
    const backend = backendIn(text, server);
    if (backend === null) throw new InvalidArgumentError(`Expected ${expectedBackend(server)}.`);
    return backend;
  };
}
