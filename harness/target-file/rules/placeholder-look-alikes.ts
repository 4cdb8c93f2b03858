/**
 * Finds placeholders in the syntax of shells, OpenAPI, and Postman. Idemproof does not replace them. The text may be
 * intended, so each causes only a warning.
 */
import { type PlacedText, textsIn, valueIn } from "../file-value.ts";
import { lineOf } from "../mistake.ts";
import { namesForBodies } from "./placeholder-rules.ts";
import { PROVIDED_NAMES } from "./start-names.ts";

/** Matches `$TOKEN`, `{{token}}`, `{id}`, and a route's `:id`, but not the `$` inside a password hash. */
const LOOK_ALIKE =
  /(?<![\w$])\$(?<shell>[A-Za-z_]\w+)(?![\w$])|(?<!\$)\{\{? ?(?<braces>[A-Za-z_]\w*) ?\}\}?|(?<=\/):(?<route>[A-Za-z_]\w*)(?=\/|$)/g;
const VARIABLE = /^[A-Z][A-Z\d_]+$/;

export function lookAlikeWarnings(file: unknown): readonly string[] {
  const requests = ["callers", "operations"].flatMap((section) =>
    textsIn(file, [section]).flatMap((one) => inRequest(one, namesForBodies(file, one.path[1] ?? ""))),
  );
  const [env, command] = [textsIn(file, ["start", "env"]), valueIn(file, ["start", "command"])];
  const ofStart = [
    ...env.flatMap((one) =>
      warningsOf(
        one,
        PROVIDED_NAMES,
        (whole, name) => whole === one.text && (whole[0] === "$" || PROVIDED_NAMES.includes(name)),
      ),
    ),
    // Warn only about `{port}` in a command, because the shell replaces `$PORT`.
    ...warningsOf({ path: ["start", "command"], text: String(command) }, PROVIDED_NAMES, (whole) =>
      /^\{+port\}+$/.test(whole),
    ),
  ];
  return [...requests, ...ofStart];
}

function inRequest(placed: PlacedText, known: readonly string[]): readonly string[] {
  const { path, text } = placed;
  // In a body, warn only about a whole value, because GraphQL has `$name` and `{name}` inside longer texts.
  if (path.includes("body") || path.includes("form"))
    return warningsOf(
      placed,
      known,
      (whole, name) => whole === text && (known.includes(name) || VARIABLE.test(name) || whole.startsWith("{{")),
    );
  if (!path.includes("headers") && path.at(-1) !== "path") return [];
  // Allow other names after `$`, because OData has paths such as `/$batch`.
  return warningsOf(placed, known, (whole, name) => whole[0] !== "$" || known.includes(name) || VARIABLE.test(name));
}

function warningsOf(
  { path, text }: PlacedText,
  known: readonly string[],
  isMistake: (whole: string, name: string) => boolean,
): readonly string[] {
  return [...text.matchAll(LOOK_ALIKE)].flatMap(({ 0: whole, groups = {} }) => {
    const name = groups["shell"] ?? groups["braces"] ?? groups["route"] ?? "";
    if (!isMistake(whole, name)) return [];
    const own = known.find((one) => one === name || (path[0] === "start" && one === name.toLowerCase()));
    const meant =
      own !== undefined
        ? `\${${own}}`
        : path.at(-1) === "path" && !VARIABLE.test(name)
          ? `a real value, or \${${name}} with a step of that name in \`setup\``
          : `\${env:${name}} for a variable of the environment`;
    return lineOf({ path, problem: `found ${whole}, which is not replaced, expected ${meant}` });
  });
}
