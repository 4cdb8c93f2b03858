/** Validates `start.compose`. The compose file's services and stores are checked later, when a run reads that file. */

import { isMap } from "../../core/json.ts";
import { nearestName } from "../../core/nearest-name.ts";
import { kindOf, namesIn } from "../../core/placeholder.ts";
import { type Json, type Path, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { startTexts } from "../start-texts.ts";

const UNSUPPORTED: readonly (readonly [Path, string])[] = [
  [["start", "command"], "the compose file has the command"],
  [["start", "sandbox", "link"], "a compose stack uses no copy of the project"],
  [["start", "sandbox", "copy"], "a compose stack uses no copy of the project"],
  [["start", "files"], "mount config files in the compose file"],
  [["start", "baseline"], "a bench cannot start the service a second time"],
  [["http2"], "Idemproof reaches only one port of the container"],
];
/** Placeholders that are invalid with compose, because a container has its own ports and folders. */
const HOST_NAMES = ["port", "sharedPort", "http2Port", "scratch"];

export function usesCompose(file: Json): boolean {
  return valueIn(file, ["start", "compose"]) !== undefined;
}

export function composeRules(file: Json): readonly Mistake[] {
  if (!usesCompose(file)) return missingCommand(file);
  const keys = UNSUPPORTED.filter(([path]) => valueIn(file, path) !== undefined).map(([path, reason]) => ({
    path,
    isName: true,
    problem: `found both \`${String(path.at(-1))}\` and \`compose\`, expected one of them: ${reason}`,
  }));
  const variables = startTexts(file).filter(({ path }) => path.at(-2) === "env");
  const names = variables.flatMap(({ path, text }) =>
    namesIn(text)
      .filter((name) => HOST_NAMES.includes(kindOf(name)))
      .map((name) => ({
        path,
        problem: `found \${${name}}, expected a fixed value: a container has its own ports and folders`,
      })),
  );
  return [...keys, ...names];
}

function missingCommand({ start }: Json): readonly Mistake[] {
  if (!isMap(start) || Object.keys(start).some((name) => nearestName(name, ["command", "compose"]) !== undefined))
    return [];
  const problem = "found no `command`, expected the command that runs one replica, or `compose`";
  return [{ path: ["start"], isName: true, problem }];
}
