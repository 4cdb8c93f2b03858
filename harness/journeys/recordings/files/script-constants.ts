/**
 * Finds the constant values that a script assigns to variables. Scripts are never executed, so computed values stay
 * unknown.
 */
import { parseJson, valueAt } from "../../../core/json.ts";
import { isTooDeep } from "../../../http/samples/body-depth.ts";
import { namesSetBy, pointerOf, SETTER } from "./scripts.ts";

/** The value of each variable. Undefined if the script computes it. */
export type Constants = ReadonlyMap<string, string | undefined>;

const TEXT = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/.source;
const TOKEN = new RegExp(`${TEXT}|//.*|/\\*[^]*?\\*/|[^]`, "g");
const SET = new RegExp(`^${SETTER}\\(\\s*["'\`]([^"'\`]+)["'\`]\\s*,(.*)\\)$`, "s");
const DECLARATION = /^(?:const|let|var)\s+([\w$]+)\s*=(.*)$/s;
/**
 * The parts of a JavaScript literal that differ from JSON: a string, a name with or without a colon, and a trailing
 * comma.
 */
const LITERAL_PART = new RegExp(`(${TEXT})|(?<![\\w.])([A-Za-z_$][\\w$.]*)(\\s*:)?|,(?=\\s*[\\]}])`, "g");
/** Limits the size of a value, because constants that contain each other can double with each line. */
const CHARACTERS_MAX = 100_000;

export function constantsIn(script: string): Constants {
  const locals = new Map<string, unknown>();
  const constants = new Map<string, string | undefined>();
  for (const statement of statementsOf(script)) {
    const [, variable, given] = SET.exec(statement) ?? [];
    const [, local, declared = ""] = DECLARATION.exec(statement) ?? [];
    const value = constantOf(given ?? declared, locals);
    for (const name of namesSetBy(statement)) constants.set(name, undefined);
    if (value === undefined) {
      // Forgets the locals that any other statement mentions, because it may change them.
      if (!statement.startsWith("console.")) for (const name of statement.match(/[\w$]+/g) ?? []) locals.delete(name);
    } else if (local !== undefined) locals.set(local, value);
    else if (variable !== undefined) constants.set(variable, typeof value === "string" ? value : JSON.stringify(value));
  }
  return constants;
}

/** The top-level statements, without comments. A block counts as one statement. */
export function statementsOf(script: string): readonly string[] {
  const statements: string[] = [];
  let [text, depth] = ["", 0];
  for (const { 0: token, index } of script.matchAll(TOKEN)) {
    depth += Number("([{".includes(token)) - Number(")]}".includes(token));
    const goesOn = (): boolean =>
      /[=+*?:,.-]$|^(else|(if|for|while)\b.*\))$/.test(text.trim()) || /^\s*[.+*?:-]/.test(script.slice(index));
    if (depth <= 0 && (token === ";" || (token === "\n" && !goesOn()))) {
      statements.push(text.trim());
      text = "";
    } else if (!/^\/[/*]/.test(token)) text += token;
  }
  return [...statements, text.trim()];
}

/** Evaluates a literal, a known name, or `JSON.stringify` of these. Returns undefined for anything else. */
export function constantOf(expression: string, locals: ReadonlyMap<string, unknown> = new Map()): unknown {
  const [, inner] = /^JSON\.stringify\((.*?)(?:,\s*null,\s*\d)?\)$/s.exec(expression.trim()) ?? [];
  const json = (inner ?? expression).replaceAll(LITERAL_PART, (part, text?: string, name?: string, colon?: string) => {
    if (text !== undefined) return jsonText(text);
    if (name === undefined) return "";
    if (colon !== undefined) return `"${name}":`;
    return JSON.stringify(valueAt(Object.fromEntries(locals), pointerOf(name))) ?? part;
  });
  const value = json.length > CHARACTERS_MAX || isTooDeep(json) ? undefined : parseJson(json);
  return inner === undefined ? value : JSON.stringify(value);
}

/** Converts a string literal to JSON. A template with an expression stays unchanged, so parsing it fails. */
function jsonText(literal: string): string {
  if (/^`.*\$\{/s.test(literal)) return literal;
  const escapes: Readonly<Record<string, string>> = { "\\'": "'", "\\`": "`", '"': '\\"', "\n": "\\n", "\t": "\\t" };
  return `"${literal.slice(1, -1).replaceAll(/\\.|["\n\t]/g, (one) => escapes[one] ?? one)}"`;
}
