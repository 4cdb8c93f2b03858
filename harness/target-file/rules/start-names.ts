/** Rules for `${name}` in `start`. An unknown name is not replaced, so the target would receive it literally. */

import { suggestion } from "../../core/nearest-name.ts";
import { isReplicaName, kindOf, namesIn, REPLICA_NAMES, URL_PARTS } from "../../core/placeholder.ts";
import { STORES } from "../../service/stores/list.ts";
import { type Json, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { type StartText, startTexts } from "../start-texts.ts";
import { dependencyNameProblem } from "./dependency-rules.ts";

const STORE_NAMES = STORES.map(({ id }) => id);
const SERVER_NAMES = ["amqp", "processor", "failpoints"];
export const PROVIDED_NAMES = [...REPLICA_NAMES, "scratch", "files", ...STORE_NAMES, ...SERVER_NAMES];
/**
 * Wrong names for URL parts. Next to `${postgres.port}`, the author means a part, but each would start another server.
 */
const MISNAMED_PART = /^\w+\.(hostname|username|pass|name|db|dbname|url)$/;

export function startNameRules(file: Json): readonly Mistake[] {
  const texts = startTexts(file);
  const all = texts.flatMap(({ text }) => namesIn(text));
  return texts.flatMap((text) =>
    namesIn(text.text).flatMap((name) => {
      const ofDependency = dependencyNameProblem(name, file);
      const problem =
        (ofDependency === undefined ? unknown(name, text) : ofDependency) ??
        misnamedPart(name, all) ??
        misplaced(name, text, file);
      return problem === null ? [] : { path: text.path, problem: `found \${${name}}, ${problem}` };
    }),
  );
}

function unknown(name: string, { path, isCommand }: StartText): string | null {
  // Allow unknown names in `beside`, where the shell expands them as its own variables.
  if (isKnown(name) || path[1] === "beside") return null;
  const known = PROVIDED_NAMES.map((one) => `\${${one}}`).join(", ");
  const variable = /^(?:env\.)?([A-Z_][A-Z\d_]*)$/.exec(name)?.[1];
  const own = variable === undefined ? "" : `; for a variable of your environment write \${env:${variable}}`;
  const shell = isCommand ? `; for a variable of the shell write $${name}` : own;
  const literal = path[1] === "files" ? `; for the text itself write $\${${name}}` : "";
  return `which Idemproof does not provide, expected one of ${known}${suggestion(name, PROVIDED_NAMES) || shell}${literal}`;
}

function isKnown(name: string): boolean {
  if (PROVIDED_NAMES.includes(name) || STORE_NAMES.includes(kindOf(name))) return true;
  if (/^(port|sharedPort)\.\w+$/.test(name)) return true;
  return SERVER_NAMES.some((server) => URL_PARTS.some((part) => name === `${server}.${part}`));
}

function misnamedPart(name: string, all: readonly string[]): string | null {
  if (!MISNAMED_PART.test(name) || !all.includes(`${kindOf(name)}.port`)) return null;
  return `which is not a part of the URL, expected one of ${URL_PARTS.map((part) => `\${${kindOf(name)}.${part}}`).join(", ")}`;
}

function misplaced(name: string, { path: [, key] }: StartText, file: Json): string | null {
  if (key === "install")
    return "which start.install cannot use, because it runs before any server starts. Move this step to start.migrate";
  if (key === "beside") {
    return name.startsWith("port.") ? `which only replicas have, expected \${sharedPort${name.slice(4)}}` : null;
  }
  if (name === "files" && valueIn(file, ["start", "files"]) === undefined) return "expected start.files too";
  if ((key !== "prepare" && key !== "migrate") || !isReplicaName(name)) return null;
  return "which only replicas have, expected only names of databases such as ${postgres} here";
}
