/** Guesses the body of a request from the code of its handler. The service has the last word: `init` tries the guess. */
import type { Written } from "../sample.ts";
import type { ProjectFiles, SourceFile } from "./project-files.ts";

interface Handler {
  readonly source: SourceFile;
  /** The code from the route on. */
  readonly code: string;
}

type Field = readonly [name: string, type: string];

const HANDLER_CHARACTERS = 3_000;
const GIVEN_BY_THE_SERVICE = /^(id|status|state|created_?at|updated_?at|toString|get|length)$/i;
const VALUES: readonly (readonly [RegExp, unknown])[] = [
  [/currency/i, "usd"],
  [/amount|price|total|cents/i, 1999],
  [/quantity|qty|count$/i, 1],
  [/mail/i, "user@example.com"],
  [/payment_?method/i, "pm_card_visa"],
  [/(_id|Id)$/, 1],
];

export function bodyIn(files: ProjectFiles, { source, code }: Handler): Written {
  const handler = withHandler(
    files,
    code.slice(0, HANDLER_CHARACTERS).split(/\n(?=.*\.(?:post|get|put)\(\s*["']\/)/)[0] ?? "",
  );
  const fields = [ofType(files, handler), ofUses(handler), ofUses(source.text), ofType(files, source.text)].find(
    (some) => some.length > 0,
  );
  const asked = (fields ?? []).filter(([name]) => !GIVEN_BY_THE_SERVICE.test(name));
  return Object.fromEntries(asked.map((field) => [field[0], valueFor(field)]));
}

/** A route may only name its handler. */
function withHandler(files: ProjectFiles, code: string): string {
  const [, name] = /^[^\n]*[ .](\w+)\)+;?\n/.exec(code) ?? [];
  const found = name && files.find(new RegExp(`(function|func|const|exports\\.|\\)|async)\\s*${name}\\s*[(=]`));
  return found ? found.text.slice(found.text.indexOf(found.match.input)).slice(0, HANDLER_CHARACTERS) : code;
}

/** The fields of the class, record, struct, serializer, or zod schema into which the body is read. */
function ofType(files: ProjectFiles, code: string): readonly Field[] {
  const [, variable] = /(?:Decode|Bind\w*|BodyParser)\(&(\w+)/.exec(code) ?? [];
  const named = [
    /@Body\([^)]*\)\s*\w+:\s*(\w+)/,
    /@RequestBody\s+(?:@\w+\s+|final\s+)*(\w+)/,
    /(\w+)\.(?:safeParse|parse)\([\w.]*body\)/,
    /(\w+Serializer)\b/,
    new RegExp(`var ${variable} (?:\\w+\\.)?(\\w+)|${variable} := (?:\\w+\\.)?(\\w+)\\{`),
  ].flatMap((pattern) => pattern.exec(code)?.slice(1).filter(Boolean) ?? []);
  const [name] = named;
  const found =
    name && files.find(new RegExp(`\\b(class|record|type|interface|const) ${name}\\b|var ${variable} struct`));
  if (!found) return [];
  const from = found.text.slice(found.text.indexOf(found.match.input));
  const [text = ""] =
    found.match[1] === "record" ? (/\([\s\S]*?\)\s*\{/.exec(from) ?? []) : from.split(/\n\t?\}|\n\n\n/);
  const pairs = (pattern: RegExp, isTypeFirst: boolean): readonly Field[] =>
    [...text.matchAll(pattern)].map(([, one = "", other = ""]) => (isTypeFirst ? [other, one] : [one, other]));
  if (found.path.endsWith(".go")) return pairs(/(\S+)\s+`.*json:"(\w+)"/g, true);
  if (found.path.endsWith(".java")) return pairs(/(\w+) (\w+)\s*[,);]/g, true).filter(([, type]) => type !== "return");
  if (!found.path.endsWith(".py")) return pairs(/^\s+(?:@.*\) )?(?:readonly )?(\w+)!?:(?!.*optional)(.*)/gm, false);
  const [, listed = ""] = /\bfields\s*=\s*[[(]([^\])]*)/.exec(text) ?? [];
  return [
    ...(listed.match(/\w+/g) ?? []).map((one): Field => [one, ""]),
    ...pairs(/(\w+) = serializers\.(\w+)/g, false),
  ];
}

/** The fields that the code takes from a parsed body. */
function ofUses(code: string): readonly Field[] {
  const [, names = ""] = /\{([^{}]*)\}\s*=[^;{]*?(?:\bbody\b|json\(|text\(req)/.exec(code) ?? [];
  const [, variable = "data"] =
    /(\w+)\s*=\s*(?:await )?(?:json\.loads\(|request\.(?:get_)?json|request\.data)/.exec(code) ?? [];
  const uses = code.matchAll(
    new RegExp(`\\b(?:body|${variable})(?:\\[["'](\\w+)|\\.get\\(["'](\\w+))|\\bbody\\??\\.(\\w+)`, "g"),
  );
  const all = [
    ...names.split(",").map((one) => /\w+/.exec(one)?.[0]),
    ...[...uses].map((one) => one[1] ?? one[2] ?? one[3]),
  ];
  return [...new Set(all)].flatMap((name) => (name === undefined ? [] : [[name, ""] as const]));
}

function valueFor([name, type]: Field): unknown {
  const [, usual] = VALUES.find(([pattern]) => pattern.test(name)) ?? [];
  if (/string|char/i.test(type)) return usual === undefined ? "text" : String(usual);
  return usual ?? (/bool/i.test(type) ? true : /int|long|number|float|double|decimal/i.test(type) ? 1 : "text");
}
