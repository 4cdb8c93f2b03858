/**
 * Guesses from the service's source code which response fields it reads. It follows a call's result through variables
 * and return values. The guess is used only for advice, and never changes a verdict.
 */
import type { SourceText } from "../../model/target/target.ts";

const FIELDS_MAX = 8;
const PLACES_MAX = 20;
/** How many lines after a call are searched. Code usually reads a result soon after the call. */
const LINES_AFTER = 25;
/** Through how many returning functions a result is followed. */
const DEPTH_MAX = 2;

const COMMENT = /^\s*(\/\/|#|\/?\*)/;
const METHOD = /(?:["'`.]|Method)(get|post|put|patch|delete)(?:["'`,(]|For)/gi;
/** The left side of an assignment, such as `const a`, `a, err :=`, `Payment a`, and `const { a, b }`. */
const ASSIGNED = /^\s*(?:with\b.*\bas (\w+):|(?:if )?(?:[\w<>]+ )?(\{[^}]*\}|[\w.]+)(?:, \w+)?(?:: [\w<>[\]]+)? :?= )/;
const FUNCTION =
  /\b(?:function|def|fun|func(?: \([^)]*\))?) (\w+)|\b(\w+) = (?:async )?\([^)]*\) =>|^\s*(?:[\w<>]+ )*(?!if|for|while|switch|catch)(\w+)\([^)]*\)[^;=]*\{$/;
/** Matches one field access, such as `.a`, `?.a`, `["a"]`, `.get("a")`, and `.getA()`. */
const STEP =
  /^(?:\[["'](\w+)["']\]|\.(?:get|path|getString)\(["'](\w+)["'][^)]*\)|\.get([A-Z]\w*)\(\)|\??\.(\w+)\b(?!\())/;
/** Matches the accessors that get the body from an HTTP client's response. */
const TO_BODY = /^(?:\)|\.(?:json|getBody|body|asText)\(\)|\.(?:Body|body)\b)+/;
const PARSES = /\.json\(\)|json\.loads?\(|JSON\.parse\(|\breadTree\(|\breadValue\(/;
const OF_RESPONSE = /^(ok|status|status_?code|statusText|headers?|text|content|reason|length)$/i;
const RAW_CLIENT = /\b(fetch|axios|got|requests|httpx|http|session|client|urlopen)\b/i;
const COMPARED = /^\)*\s*(?:[!=]==?\s*|\.equals\(|(?:not )?in [([{])(?:["']([^"']*)["']|(\d+|true|false)\b)/i;
const SUCCESS = /^(paid|succe|complete|captured|approved|authori|active|ok$|true$)/i;
const FAILURE = /fail|error|declin|reject|cancel|expire|pending|^false$/i;

export interface ReadField {
  readonly path: readonly string[];
  /** A value that the code compares the field with, or else one that suits the field's name. */
  readonly value: unknown;
  /** Where the code reads the field, such as `src/shop.ts:7`. */
  readonly place: string;
}

interface Site {
  readonly file: string;
  readonly lines: readonly string[];
  readonly at: number;
}

interface Reading extends Omit<ReadField, "value"> {
  readonly compared: string | undefined;
}

/** Guesses the fields that the service reads from the response of `route`, such as `GET /v2/payments/*`. */
export function readFields(sources: readonly SourceText[], route: string): readonly ReadField[] {
  const readings = callsOf(sources, route).flatMap((site) => readingsAfter(site, sources, 0));
  const names = [...new Set(readings.map(({ path }) => path.join(".")))];
  const leaves = names.filter((name) => !names.some((other) => other.startsWith(`${name}.`)));
  return leaves.slice(0, FIELDS_MAX).flatMap((name) => {
    const own = readings.filter(({ path }) => path.join(".") === name);
    const compared = own.flatMap((one) => one.compared ?? []);
    return own.slice(0, 1).map(({ path, place }) => ({ path, place, value: likelyValue(name, compared) }));
  });
}

/** The source lines that contain the route's path and no other HTTP method. */
function callsOf(sources: readonly SourceText[], route: string): readonly Site[] {
  const [method = "", path = ""] = route.split(" ");
  const parts = path.split("/").slice(1);
  // Try shorter and shorter endings of the path, because its start may be part of the base URL.
  for (let from = 0; from < parts.length && parts[from] !== "*"; from += 1) {
    const pattern = parts
      .slice(from)
      .map((part) => (part === "*" ? "(?:[^/\\s]+|[\"'`]\\s*\\+[^/]*?)" : part.replace(/\W/g, "\\$&")));
    const end = parts.at(-1) === "*" ? "(?=[\"'`?,)]|$)(?![^,]*/)" : "(?=[\"'`?])";
    const found = sitesOf(sources, new RegExp(`/${pattern.join("/")}${end}`)).filter(({ lines, at }) => {
      const named = [...String(lines[at]).matchAll(METHOD)].map(([, one = ""]) => one.toUpperCase());
      return (
        (named.length === 0 || named.includes(method)) && !/^\s*(@|(app|router|mux|r)\.\w+\()/.test(String(lines[at]))
      );
    });
    if (found.length > 0) return found;
  }
  return [];
}

function sitesOf(sources: readonly SourceText[], pattern: RegExp): readonly Site[] {
  const all = sources.flatMap(({ path, text }) => {
    const lines = text.split("\n");
    return lines.flatMap((line, at) => (pattern.test(line) && !COMMENT.test(line) ? { file: path, lines, at } : []));
  });
  return all.slice(0, PLACES_MAX);
}

function readingsAfter({ file, lines, at }: Site, sources: readonly SourceText[], depth: number): readonly Reading[] {
  // Start one line earlier if this line is an argument of a multi-line call.
  const start = /[(,]$/.test(lines[at - 1]?.trim() ?? "") ? at - 1 : at;
  const indent = String(lines[start]).search(/\S/);
  const found: Reading[] = [];
  /** The variables that hold the result: true for an HTTP client's response, and false for its body. */
  const results = new Map<string, boolean>();
  let isReturned = false;
  for (const [offset, line] of lines.slice(start, start + LINES_AFTER).entries()) {
    if (offset > 0 && line.trim() !== "" && line.search(/\S/) < indent && (FUNCTION.test(line) || /^\S/.test(line)))
      break;
    const place = `${file}:${start + offset + 1}`;
    const [left = "", alias, target = alias] = ASSIGNED.exec(line) ?? [];
    const read = [
      ...(offset === 0 ? readingsIn(line.slice(line.lastIndexOf(")") + 1), place, false) : []),
      ...[...results].flatMap(([name, isRaw]) =>
        line
          .slice(alias ? 0 : left.length)
          .split(new RegExp(`(?<![\\w.])${name}\\b`))
          .slice(1)
          .flatMap((rest) => readingsIn(rest, place, isRaw)),
      ),
    ];
    found.push(...read);
    const right = line.slice(alias ? 0 : left.length);
    const hasResult = offset === 0 || [...results.keys()].some((name) => new RegExp(`\\b${name}\\b`).test(right));
    if (!hasResult && target !== undefined) results.delete(target);
    if (!hasResult || read.length > 0) continue;
    const [, decoded] = /(?:Decode\(|Unmarshal\(.*, )&(\w+)/.exec(line) ?? [];
    if (decoded !== undefined) results.set(decoded, false);
    else if (target?.startsWith("{"))
      found.push(...membersOf(target, place, results, RAW_CLIENT.test(line) && !PARSES.test(line)));
    else if (target !== undefined && /^\w+$/.test(target))
      results.set(target, !PARSES.test(line) && (offset > 0 || (depth === 0 && RAW_CLIENT.test(line))));
    isReturned ||= /\breturn\b|=> (?!\{)/.test(line) && !/\berr\b$/.test(line);
  }
  const name = lines
    .slice(0, start + 1)
    .map((line) => FUNCTION.exec(line)?.slice(1).find(Boolean))
    .findLast(Boolean);
  if (!isReturned || name === undefined || depth === DEPTH_MAX) return withJsonNames(found, sources);
  const callers = sitesOf(sources, new RegExp(`(?<!(?:function|def|func?|\\)) )\\b${name}\\(`));
  return [...withJsonNames(found, sources), ...callers.flatMap((site) => readingsAfter(site, sources, depth + 1))];
}

/** Parses the field access in `rest`, which is the source text after a variable that holds the call's result. */
function readingsIn(rest: string, place: string, isRaw: boolean): readonly Reading[] {
  const toBody = TO_BODY.exec(rest)?.[0] ?? "";
  const path: string[] = [];
  let open = rest.slice(toBody.length);
  for (let step = STEP.exec(open); step !== null; step = STEP.exec(open)) {
    const [whole, , , getter] = step;
    path.push(getter?.replace(/^./, (first) => first.toLowerCase()) ?? String(step.slice(1).find(Boolean)));
    open = open.slice(whole.length).replace(/^\.asText\(\)/, "");
  }
  const isOfResponse = isRaw && !/\w/.test(toBody);
  if (isOfResponse && OF_RESPONSE.test(path[0] ?? "")) return [];
  // axios puts the body into `data`.
  if (isOfResponse && path[0] === "data") path.shift();
  if (path.at(-1) === "length") path.pop();
  const [, text, literal] = COMPARED.exec(open) ?? [];
  return path.length === 0
    ? []
    : [{ path, place, compared: literal?.toLowerCase() ?? (text ? JSON.stringify(text) : undefined) }];
}

/**
 * The fields that a destructuring such as `const { a, b: c } = result` reads. For an HTTP client's response, it tracks
 * `data` or `body` instead.
 */
function membersOf(pattern: string, place: string, results: Map<string, boolean>, isRaw: boolean): readonly Reading[] {
  return [...pattern.matchAll(/(\w+)(?:: (\w+))?/g)].flatMap(([, name = "", alias = name]) => {
    if (isRaw && /^(data|body)$/.test(name)) results.set(alias, false);
    return isRaw ? [] : { path: [name], place, compared: undefined };
  });
}

/** Replaces Go struct field names with the JSON names in their tags. */
function withJsonNames(readings: readonly Reading[], sources: readonly SourceText[]): readonly Reading[] {
  const jsonName = (name: string): string => {
    const tag = new RegExp(`\\b${name}\\s+\\S+\\s+\`json:"(\\w+)`);
    return sources.map(({ text }) => tag.exec(text)?.[1]).find(Boolean) ?? name.toLowerCase();
  };
  return readings.map((one) => (/\.go:\d+$/.test(one.place) ? { ...one, path: one.path.map(jsonName) } : one));
}

/**
 * Guesses a value of this field that means success. `compared` holds the JSON literals with which the code compares the
 * field.
 */
function likelyValue(name: string, compared: readonly string[]): unknown {
  const values = compared.map((literal): unknown => (/^\d/.test(literal) ? Number(literal) : JSON.parse(literal)));
  const good = values.find((one) => SUCCESS.test(String(one))) ?? values.find((one) => !FAILURE.test(String(one)));
  if (good !== undefined) return good;
  if (/(status|state|result|outcome)$/i.test(name)) return "succeeded";
  if (/(^|\.)(is[A-Z_]\w+|ok|success|valid|approved|paid|available)$/.test(name)) return true;
  if (/(amount|total|price|cents|count|quantity|balance|rate|fee|_in)$/i.test(name)) return 100;
  return /(url|href|link)$/i.test(name) ? "https://provider.example/${id}" : "${id}";
}
