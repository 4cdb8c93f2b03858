/**
 * Combines the command from `--start` with the other steps and variables that `init` detected. Other options may
 * override those too.
 */

import { basename, dirname, relative, resolve } from "node:path";
import { kindOf, namesIn } from "../../core/placeholder.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "../options.ts";
import { BROKER, KAFKA_ADDRESS } from "../project/databases/kafka-broker.ts";
import { MONGO } from "../project/databases/mongo-server.ts";
import { type Project, projectsIn, startOf } from "../project/project.ts";
import type { Variable } from "../project/settings/variables.ts";
import { GO_PROGRAM } from "../project/stacks/go-recipes.ts";
import { buildFor } from "./given-program.ts";
import type { Service } from "./service.ts";

const SQL_STORES = ["postgres", "mysql", "sqlite"];
const PROGRAM_FILE = /[\w./@-]+\.([cm]?[jt]s|py)\b/g;
const SOURCES_OR_BUILD = /^((src|dist|build|lib|out|bin)\/)+/;
const SERVERS = [BROKER, MONGO.name];

/**
 * `plain` is the service as the command-line options alone describe it. It is returned if the detected settings do not
 * fit.
 */
export function withFoundStart(plain: Service, command: string, options: InitOptions): Service {
  const project = projectOf(command);
  if (!project?.stack || isOtherProgram(command, project.stack.command, project.files.directory)) return plain;
  const { env = [], envFile = [], migrate, prepare, worker, database } = options;
  const found = startOf(
    project,
    project.stack,
    envFile,
    env.map((line) => line.replace(/=.*/s, "")),
    command,
  );
  const ofOptions = JSON.stringify([command, env, migrate, prepare, worker, database]);
  const [ours, theirs] = [sqlStoresIn(JSON.stringify(found.variables)), sqlStoresIn(ofOptions)];
  // If the user chose a different kind of database, the detected migration and variables do not apply.
  const isOtherStore = theirs.length > 0 && ours.some((one) => !theirs.includes(one));
  if (found.problem !== undefined || isOtherStore) return plain;
  const folder = relative(".", project.files.directory);
  const { install: proposed, beside: _, command: whole, files, ...steps } = found.steps;
  const { install, built, note, binary } = buildFor(command, proposed as string | undefined, project);
  const migration = binary && (steps["migrate"] as string | undefined)?.replaceAll(GO_PROGRAM, binary);
  const others = Object.entries(mapIn(found.steps, ["beside"])).filter(
    ([name]) => SERVERS.includes(name) || worker === undefined,
  );
  const inFolder = (pairs: readonly (readonly [string, unknown])[]) =>
    Object.fromEntries(
      pairs.flatMap(([name, step]) => (step ? [[name, folder === "" ? step : `cd '${folder}' && { ${step}; }`]] : [])),
    );
  // Uses only the user's options if the start would wait for a broker that the service does not use.
  const hasOwnBroker = found.variables.some(
    ({ name, value }) => value === KAFKA_ADDRESS && env.some((line) => line.startsWith(`${name}=`)),
  );
  if (others.some(([name]) => name === BROKER) && hasOwnBroker) return plain;
  const port = namesIn(ofOptions).includes("port") ? [] : [{ name: "PORT", value: "${port}" }];
  return {
    ...plain,
    steps: {
      ...inFolder(Object.entries({ install, ...steps, ...(migration && { migrate: migration }) })),
      built,
      command: whole,
      ...(others.length > 0 && { beside: inFolder(others) }),
      files,
    },
    variables: byName([...port, ...plain.variables, ...found.variables]),
    optional: found.optional ?? [],
    usesStripe: plain.usesStripe || found.usesStripe,
    hidden: [...plain.hidden, ...found.hidden],
    workers: others.map(([name]) => name).filter((name) => !SERVERS.includes(name)),
    notes: [note ?? []].flat(),
    plain,
  };
}

/** Chooses the project: a subfolder that the command names, this folder, or the only project below it. */
function projectOf(command: string): Project | undefined {
  const all = projectsIn(".");
  const words = command.split(/[^\w./@-]+/).map((word) => `${word.replace(/^\.\//, "")}/`);
  // A package script in the top folder probably starts the only service below it. Any other command may start a program
  // that `init` does not know.
  const isScript = /\b(npm|pnpm|yarn|bun|turbo|nx|lerna)\b/.test(command);
  const named = all.find(({ files }) =>
    words.some(
      (word) =>
        word.startsWith(`${files.directory}/`) || (`/${word}`.endsWith(`/${basename(files.directory)}/`) && isScript),
    ),
  );
  return named ?? all.find(({ files }) => files.directory === "." || (all.length === 1 && isScript));
}

/**
 * Whether the command starts a program outside the folder of the detected one. Such a program needs different steps and
 * variables.
 */
function isOtherProgram(command: string, foundCommand: string, directory: string): boolean {
  const foldersIn = (text: string, base: string) =>
    (text.match(PROGRAM_FILE) ?? []).map((path) =>
      `${dirname(relative(directory, resolve(base, path)))}/`.replace(/^\.\//, "").replace(SOURCES_OR_BUILD, ""),
    );
  const [given, found] = [foldersIn(command, "."), foldersIn(foundCommand, directory)];
  const isNear = (one: string) =>
    !one.startsWith("../") &&
    (found.length === 0 || found.some((other) => one.startsWith(other) || other.startsWith(one)));
  // Return false for a command with `cd`, because its paths are relative to another folder.
  return !/\bcd /.test(command) && given.length > 0 && !given.some(isNear);
}

function sqlStoresIn(text: string): readonly string[] {
  const named = [
    ...namesIn(text).map(kindOf),
    ...(/sqlite:|\$\{scratch\}[\w/-]*\.(db|sqlite)/.test(text) ? ["sqlite"] : []),
  ];
  return SQL_STORES.filter((store) => named.includes(store));
}

/** Keeps the last variable of each name. */
function byName(variables: readonly Variable[]): readonly Variable[] {
  return [...new Map(variables.map((one) => [one.name, one])).values()];
}
