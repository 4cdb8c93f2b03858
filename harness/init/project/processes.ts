/** Reads a project's processes from its Procfile and compose file, so that they can be started without containers. */
import { join } from "node:path";
import { parse } from "yaml";
import { isMap } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import type { Written } from "../../http/samples/sample.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import type { Assignment } from "./settings/env-files.ts";

export interface Processes {
  readonly web?: string | undefined;
  readonly migrate?: string | undefined;
  readonly workers: Readonly<Record<string, string>>;
  /** The variables that the compose file gives to the project's own services. */
  readonly assignments: readonly Assignment[];
}

const COMPOSE_FILES = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];
const WORKER = /worker|consumer|celery|queue|jobs|relay|outbox|sidekiq/;

/**
 * Returns the name of the compose file if it builds a service. A compose file that only starts stores does not count.
 */
export function composeFileOf(files: ProjectFiles): string | undefined {
  return builtServices(files).length > 0 ? COMPOSE_FILES.find((name) => files.has(name)) : undefined;
}

export function processesOf(files: ProjectFiles): Processes {
  const services = builtServices(files);
  const commands = [
    ...[...files.text("Procfile").matchAll(/^([\w-]+):\s*(.+)/gm)].map(([, name = "", command = ""]) => [
      name,
      command,
    ]),
    ...services.flatMap(([name, { command }]) => (command ? [[name, [command].flat().join(" ")]] : [])),
  ].map(([name = "", command = ""]) => [name.toLowerCase().replaceAll(/[^a-z0-9]/g, "-"), command.trim()] as const);
  const file = composeFileOf(files) ?? "";
  return {
    web: commands.find(([name]) => name === "web")?.[1],
    migrate: commands.find(([name]) => /^release$|migrat/.test(name))?.[1],
    workers: Object.fromEntries(
      commands.filter(([name, command]) => WORKER.test(name) && !/\b(beat|flower)\b|^(ba)?sh -c|^\//.test(command)),
    ),
    assignments: services.flatMap(([, { environment }]) => {
      const lines = isMap(environment)
        ? Object.entries(environment).map((pair) => pair.join("="))
        : [environment].flat();
      return lines.flatMap((line) => {
        const [, name, value = ""] = /^(\w+)=(.*)/s.exec(String(line)) ?? [];
        const filled = value.replaceAll(/\$\{\w+:?-([^}]*)\}/g, "$1");
        return name === undefined ? [] : { name, value: filled, file, mayBeLoaded: false };
      });
    }),
  };
}

/**
 * For each database server of this kind in a compose file here or in a parent folder: the SQL files that it runs on its
 * first start.
 */
export function mountedSql(files: ProjectFiles, kind: "postgres" | "mysql"): readonly (readonly string[])[] {
  const server = kind === "postgres" ? /postg/ : /mysql|mariadb/;
  const filesAt = (path: string): readonly string[] =>
    [
      path,
      ...new ProjectFiles(join(files.directory, path)).paths.flatMap((one) =>
        one.includes("/") ? [] : join(path, one),
      ),
    ].filter((one) => one.endsWith(".sql"));
  return [".", ...files.above].flatMap((folder) =>
    servicesIn(files, folder)
      .filter(([, { image }]) => server.test(String(image)))
      .map(([, { volumes }]) =>
        [volumes].flat().flatMap((volume) => {
          const line = isMap(volume) ? `${volume["source"]}:${volume["target"]}` : String(volume);
          const [, source] = /^(\.[^:]*):\/docker-entrypoint-initdb\.d\b/.exec(line) ?? [];
          return source === undefined ? [] : filesAt(join(folder, source));
        }),
      ),
  );
}

function builtServices(files: ProjectFiles): readonly (readonly [string, Written])[] {
  return servicesIn(files, ".").filter(([, { build }]) => build !== undefined);
}

function servicesIn(files: ProjectFiles, folder: string): readonly (readonly [string, Written])[] {
  const text = COMPOSE_FILES.map((name) => files.text(join(folder, name))).find(Boolean) ?? "";
  // Ignores an invalid compose file. With --compose, Docker reports the error.
  const services: unknown = orElse(() => parse(text, { merge: true, logLevel: "error" })?.services, undefined);
  return Object.entries(isMap(services) ? services : {}).flatMap(([name, one]) =>
    isMap(one) ? [[name, one] as const] : [],
  );
}
