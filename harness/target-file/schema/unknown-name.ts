/** Builds the error for an unknown key, with a hint about the intended key or its correct location. */

import { nearestName } from "../../core/nearest-name.ts";
import { found, type Mistake } from "../mistake.ts";
import { type Form, namesIn, placesOf } from "./form.ts";

/** Maps our keys to the names that other tools use for them, for "did you mean" hints. */
const OTHER_NAMES = new Map([
  ["path", /^(url|uri|endpoint|route)$/],
  ["body", /^(json|payload)$/],
  ["directory", /^(cwd|dir|work(ing)?[-_]?dir\w*)$/i],
  ["command", /^(cmd|run|script)$/],
  ["ready", /^health(check)?$/i],
  ["readyMs", /^(ready|start(up)?)[-_]?timeout/i],
  ["success", /^(status|expect(ed)?)$/],
  ["sql", /^query$/],
]);
const ENV_FILE =
  "found an env file, expected each variable under `env`: such a file may name a real database. `idemproof init --env-file FILE` copies its safe values";

/** `forms` are the possible forms of the map that contains the name. `root` is the form of the whole file. */
export function unknownName(path: readonly PropertyKey[], forms: readonly Form[], root: Form): Mistake {
  const name = String(path.at(-1));
  const known = [...new Set(forms.flatMap(namesIn))];
  if (/^env[-_]?files?$/i.test(name) && known.includes("env")) return { path, isName: true, problem: ENV_FILE };
  const meant = known.find((one) => OTHER_NAMES.get(one)?.test(name)) ?? nearestName(name, known);
  const hint = meant === undefined ? placeHint(name, root, path[0]) : `; did you mean ${meant}?`;
  const problem = `found the unknown name ${found(name)}, expected one of ${known.join(", ")}${hint}`;
  return { path, isName: true, problem, ...(meant !== undefined && { meant }) };
}

function placeHint(name: string, root: Form, section: PropertyKey | undefined): string {
  const all = placesOf(name, root);
  const near = all.filter((one) => one.split(".")[0] === section);
  const [place, ...others] = near.length === 1 ? near : all;
  if (place === undefined || others.length > 0) return "";
  return `; ${name} belongs ${place === "" ? "at the top" : `in ${place}`}`;
}
