/** Validates `journeys`, and turns each `file` into a command that plays it. A run then handles only commands. */
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isMap } from "../core/json.ts";
import { orElse } from "../core/or-else.ts";
import { shellWord } from "../core/shell-word.ts";
import { SAVED_JOURNEY } from "../model/target/journeys.ts";
import type { TargetFile } from "../model/target/target.ts";
import { type Json, mapIn, valueIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";

const PLAYER = fileURLToPath(new URL("../journeys/recordings/player/main.js", import.meta.url));
const EXAMPLE = "smoke: { command: node smoke.mjs }";
const NO_START =
  "found journeys and no `start`, expected `start` instead of `urls`: a journey restores the database, so the run must own it. For a service that runs already, write `operations`";

/** `directory` is the folder of the target file. */
export function journeyRules(file: unknown, directory: string): readonly Mistake[] {
  if (!isMap(valueIn(file, ["journeys"]))) return [];
  const all = Object.entries(mapIn(file, ["journeys"]));
  const problems = [
    ...(all.length === 0 ? [`found an empty map, expected a journey such as ${EXAMPLE}`] : []),
    ...(valueIn(file, ["start"]) === undefined ? [NO_START] : []),
  ];
  return [
    ...problems.map((problem) => ({ path: ["journeys"], isName: true, problem })),
    ...all.flatMap(([name, one]) =>
      (isMap(one) ? problemsOf(one, directory, mapIn(file, ["start"])) : []).map((problem) => ({
        path: ["journeys", name],
        problem,
      })),
    ),
  ];
}

function problemsOf({ command, file, suite }: Json, directory: string, start: Json): readonly string[] {
  if (suite !== undefined) return suiteProblems(command ?? file, start);
  if (command !== undefined && file !== undefined)
    return ["found both `command` and `file`, expected one of them: make two journeys"];
  if (command === undefined && file === undefined)
    return [`found neither \`command\` nor \`file\`, expected one of them, such as ${EXAMPLE}`];
  if (typeof command === "string" && /^\S+\.(har|http|rest|json|ya?ml)$/i.test(command))
    return [`found the file ${command} in \`command\`, expected a shell command: write \`file\` instead`];
  const paths = [file].flat().filter((one) => typeof one === "string");
  if (paths.length > 1 && paths.some((path) => SAVED_JOURNEY.test(path)))
    return ["found a saved journey beside other files, expected it alone: make two journeys"];
  return paths
    .filter((path) => !isFile(resolve(directory, path)))
    .map((path) => `found no file ${path}, expected a path that starts at the folder of the target file`);
}

function suiteProblems(other: unknown, { compose }: Json): readonly string[] {
  if (other !== undefined) return ["found `suite` beside `command` or `file`, expected one of them: make two journeys"];
  if (compose !== undefined)
    return ["found `suite` and `start.compose`, expected `start.command`: a suite runs in the sandbox of the service"];
  return [];
}

function isFile(path: string): boolean {
  // The caller reports the path as missing.
  return orElse(() => statSync(path).isFile(), false);
}

export function withPlayers(file: TargetFile, directory: string): TargetFile {
  if (file.journeys === undefined) return file;
  const journeys = Object.entries(file.journeys).map(([name, one]) => {
    if (one.file === undefined) return [name, one];
    const words = [process.execPath, PLAYER, ...[one.file].flat().map((path) => resolve(directory, path))];
    // Clear NODE_OPTIONS, so that the player does not load the service's preloaded modules.
    return [name, { ...one, command: `NODE_OPTIONS= exec ${words.map(shellWord).join(" ")}` }];
  });
  return { ...file, journeys: Object.fromEntries(journeys) };
}
