/** A `Stack` describes how to install, migrate, and start one kind of project, as detected from its files. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { ProjectFiles } from "../../../service/source/project-files.ts";

export type SqlKind = "postgres" | "mysql" | "sqlite";

export interface Stack {
  /** The display name, such as `FastAPI with Alembic`. */
  readonly title: string;
  /** True for a Node.js project without a known framework and without Prisma. */
  readonly isPlainNode?: boolean;
  readonly install?: string | undefined;
  /** The steps of the project's start script that run before the server, except builds and migrations. */
  readonly preparation?: string | undefined;
  readonly migrate?: string | undefined;
  /** The project's command that loads sample data. */
  readonly seed?: string | undefined;
  readonly command: string;
  /** Commands to try if `command` does not start a working service. */
  readonly otherCommands?: readonly string[];
  /**
   * For Go only: the main packages that may be the service, with their start commands. `install` builds the first
   * package.
   */
  readonly programs?: readonly { readonly path: string; readonly command: string }[];
  readonly workers?: Readonly<Record<string, string>>;
  /** Variables that the framework reads. */
  readonly env?: Readonly<Record<string, string>>;
  /** The variables without which the service does not start, each with a guessed value. */
  readonly required?: readonly { readonly name: string; readonly value: string }[];
  readonly files?: Readonly<Record<string, string>>;
  /** Notes for the user about the proposed start. */
  readonly notes?: readonly string[];
  /** The text of the files that list the project's dependencies. */
  readonly libraries: string;
  /**
   * Returns the database URL in the format that the project's driver needs, or undefined if the default, such as
   * `${postgres}`, works.
   */
  readonly urlOf?: (kind: SqlKind) => string | undefined;
  /** Adapts a command from a Procfile or a compose file to run in this folder. */
  readonly local?: (command: string) => string;
}

export type StackFinder = (files: ProjectFiles) => Stack | null;

const DRIVERS: readonly (readonly [SqlKind, RegExp])[] = [
  ["postgres", /"pg"|postgres|psycopg|asyncpg|pg8000|pgx|lib\/pq/i],
  ["mysql", /mysql|mariadb/i],
  ["sqlite", /sqlite/i],
];

/** Returns null if the project has no SQL driver. */
export function sqlKindOf(libraries: string): SqlKind | null {
  return DRIVERS.find(([, pattern]) => pattern.test(libraries))?.[0] ?? null;
}

/** Builds the URL template of a store, with the scheme that a driver requires. */
export function urlWith(scheme: string, store: string): string {
  return `${scheme}://\${${store}.user}:\${${store}.password}@\${${store}.host}:\${${store}.port}/\${${store}.database}`;
}

export function isInstalled(program: string): boolean {
  return (process.env["PATH"] ?? "").split(delimiter).some((folder) => existsSync(join(folder, program)));
}

/** Joins the commands with `&&`, and skips empty and repeated ones. */
export function chained(...commands: readonly (string | false | undefined)[]): string | undefined {
  return [...new Set(commands.filter(Boolean))].join(" && ") || undefined;
}

/** Replaces the port in a command from the project's files with `${port}`. */
export function onFreePort(command: string): string {
  return command
    .replaceAll(/\$\{PORT(:?-\d+)?\}|\$PORT\b/g, () => "${port}")
    .replace(/((?:--port|-p)[ =]|(?:--bind|-b)[ =]\S*:)\d+/, (_, flag: string) => `${flag}\${port}`);
}
