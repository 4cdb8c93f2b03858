/** Rules for `${name}` in requests. An unknown name is not replaced, so the target would receive it literally. */

import { suggestion } from "../../core/nearest-name.ts";
import { namesIn } from "../../core/placeholder.ts";
import { type Json, mapIn, type Path, textsIn } from "../file-value.ts";
import { lineOf, type Mistake } from "../mistake.ts";
import { sharedValuesOf, valuesOfSetup } from "../related-groups.ts";

/** Reports each unknown placeholder in a header as an error. */
export function unknownInHeaders(file: Json): readonly Mistake[] {
  const callers = Object.keys(mapIn(file, ["callers"])).flatMap((name) =>
    [["headers"], ["also"], ["login", "request", "headers"]].flatMap((part) =>
      textsIn(file, ["callers", name, ...part]),
    ),
  );
  const operations = Object.keys(mapIn(file, ["operations"])).flatMap((name) =>
    [["request"], ["slow"], ["fails"], ["baseline"], ["large"], ["failpoints"]].flatMap((part) =>
      textsIn(file, ["operations", name, ...part, "headers"]),
    ),
  );
  const ofGroundTruth = ["effects", "records"].flatMap((name) => textsIn(file, [name, "headers"]));
  return [...callers, ...operations, ...ofGroundTruth].flatMap(({ path, text }) => {
    const known = path[2] === "failpoints" ? ["phases"] : namesForHeaders(file, path);
    return unknownIn(text, known).map((name) => ({ path, problem: problemOf(name, known) }));
  });
}

function namesForHeaders(file: Json, [section, operation = "", part]: Path): readonly string[] {
  return section === "operations" && part === "request" ? [...stepsOfCallers(file), ...stepsOf(file, operation)] : [];
}

function stepsOf(file: unknown, operation: Path[number]): readonly string[] {
  return [...namesOfSetup(file, ["operations", operation]), ...sharedValuesOf(file, String(operation))];
}

function stepsOfCallers(file: unknown): readonly string[] {
  return Object.keys(mapIn(file, ["callers"])).flatMap((name) => namesOfSetup(file, ["callers", name]));
}

function namesOfSetup(file: unknown, owner: Path): readonly string[] {
  return valuesOfSetup(mapIn(file, [...owner, "setup"]));
}

/** An unknown name in a body or a path may be intended, so it causes only a warning. */
export function unknownInBodies(file: unknown): readonly string[] {
  return Object.keys(mapIn(file, ["operations"])).flatMap((operation) => {
    const known = namesForBodies(file, operation);
    return [["request", "path"], ["request", "body"], ["setup"]].flatMap((part) =>
      textsIn(file, ["operations", operation, ...part]).flatMap(({ path, text }) =>
        unknownIn(text, known).map((name) => lineOf({ path, problem: problemOf(name, known) })),
      ),
    );
  });
}

export function namesForBodies(file: unknown, operation: Path[number]): readonly string[] {
  return ["operation", "key", "number", ...stepsOfCallers(file), ...stepsOf(file, operation)];
}

function unknownIn(text: string, known: readonly string[]): readonly string[] {
  return namesIn(text).filter((name) => !known.includes(name));
}

function problemOf(name: string, known: readonly string[]): string {
  const all = [...known.map((one) => `\${${one}}`), "${env:NAME} for a variable of the environment"];
  return `found \${${name}}, which is not defined, expected ${all.join(", ")}, or $\${${name}} for the text itself${suggestion(name, known)}`;
}
