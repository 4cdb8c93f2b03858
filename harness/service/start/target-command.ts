/** Turns a command from the target file into a shell command with its variables, folder, and sandbox. */

import { filledIn, isReplicaName, namesIn } from "../../core/placeholder.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { withDatabaseTls } from "../databases/database-tls.ts";
import { withProxy } from "../mocks/proxy-settings.ts";
import { ownEnvironment } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import type { Sandbox } from "../sandbox/sandbox.ts";
import { withSqlLoader } from "./sql-command.ts";

export type TargetStart = NonNullable<TargetFile["start"]>;

/** What each `${name}` in a target file stands for. */
export type Names = Readonly<Record<string, string>>;

export interface CommandOptions {
  readonly start: TargetStart;
  readonly directory: string;
  readonly secrets: readonly string[];
  readonly sandbox?: Pick<Sandbox, "confine" | "copy"> | null;
}

export function targetCommand(
  { start, directory, secrets, sandbox }: CommandOptions,
  command: string,
  names: Names,
  log: string,
): StartCommand {
  const plain: StartCommand = {
    file: "/bin/sh",
    args: ["-c", withSqlLoader(filledIn(command, names), directory, start.skipMigrations)],
    env: withDatabaseTls(withProxy(ownEnvironment(), environmentOf(start, names), names), command, names),
    directory,
    log,
    secrets,
    stopSignal: "SIGTERM",
  };
  return sandbox?.confine(plain, names) ?? plain;
}

/** Omits variables with a port for `migrate` and `prepare`. These steps get no ports, so that they cannot store one. */
function environmentOf({ env }: TargetStart, names: Names): Readonly<Record<string, string>> {
  const isKnown = (text: string): boolean => namesIn(text).every((name) => name in names || !isReplicaName(name));
  const known = Object.entries(env).filter(([, text]) => isKnown(text));
  return Object.fromEntries(known.map(([name, text]) => [name, filledIn(text, names)]));
}
