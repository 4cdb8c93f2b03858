/** Reads and writes the part `unreached` of a snapshot: the writing routes that no test sends. */
import { isMap as isYamlMap, parseDocument, stringify } from "yaml";
import { isMap } from "../core/json.ts";
import type { RouteList } from "../model/run/route-list.ts";
import { shapeOf } from "../model/target/route-match.ts";
import { ROUTE_ORIGINS, type SavedUnreached } from "../model/target/service-routes.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";

export const UNREACHED_KEY = /^\s*unreached\s*$/i;
const ABOUT = [
  "# The routes that write, and that no test sends. A run asks about each such route that is not listed here.",
  "# `from` is not a route. It says where Idemproof reads the list of your routes.",
];
const ROUTE = /^[a-z]+\s+\//i;

/** Parses the part `unreached` of a snapshot. Returns an error message if it is invalid. */
export function readUnreached(value: unknown): SavedUnreached | string {
  const { from: given, ...lines } = isMap(value) ? value : { from: undefined };
  const from = ROUTE_ORIGINS.find((one) => one === given);
  if (from === undefined)
    return `found ${JSON.stringify(given ?? value)} under \`unreached\`, expected a line \`from\` with one of: ${ROUTE_ORIGINS.join(", ")}`;
  const wrong = Object.entries(lines).find(([route, answer]) => !ROUTE.test(route) || answer !== "untested");
  return wrong
    ? `found \`${wrong[0]}: ${JSON.stringify(wrong[1])}\` under \`unreached\`, expected a line such as \`POST /refunds: untested\``
    : { from, routes: Object.keys(lines) };
}

/**
 * Updates the section `unreached` (the routes without a test) in a snapshot file's text. It edits only the lines that
 * change. It does not add a new route, because the report must keep asking about it. It also does not add a route that
 * the user has marked `untested`.
 */
export function withUnreached(old: string, { from, unreached }: RouteList): string {
  const text = withoutHiddenMarks(old).replaceAll("\r\n", "\n");
  const { contents } = parseDocument(text);
  const pairs = isYamlMap(contents) ? contents.items : [];
  const { key, value } = pairs.find((one) => UNREACHED_KEY.test(String(one.key))) ?? {};
  const items = isYamlMap(value) ? value.items : [];
  const listed = items.map((one) => String(one.key)).filter((one) => one !== "from");
  const [before, now] = [new Set(listed.map(shapeOf)), new Set(unreached.map(({ route }) => shapeOf(route)))];
  const added = unreached.flatMap(({ route, isNew, isMarked }) =>
    isNew || isMarked || before.has(shapeOf(route)) ? [] : route,
  );
  const kept = listed.filter((one) => now.has(shapeOf(one)));
  const hasOrigin = isYamlMap(value) && String(value.get("from")) === from;
  if (hasOrigin && added.length === 0 && kept.length === listed.length) return old;
  const lines = text
    .replace(/^\.\.\.\s*$/m, "")
    .trimEnd()
    .split("\n");
  const lineAt = (offset = 0): number => text.slice(0, offset).split("\n").length - 1;
  const indentAt = (offset = 0): string => /^ */.exec(lines[lineAt(offset)] ?? "")?.[0] ?? "";
  const outer = indentAt(pairs[0]?.key.range[0]);
  const block = [`from: ${from}`, ...[...kept, ...added].map(lineOf)].map((one) => `${outer}  ${one}`);
  if (!key || !isYamlMap(value)) lines.push("", ...ABOUT.map((line) => outer + line), `${outer}unreached:`, ...block);
  else if (value.flow) {
    const [first, last] = [lineAt(key.range[0]), lineAt(value.range[1])];
    lines.splice(first, last - first + 1, `${outer}unreached:`, ...block);
  } else {
    const inner = indentAt(value.range[0]);
    lines.splice(lineAt(items.at(-1)?.key.range[0]) + 1, 0, ...added.map((one) => inner + lineOf(one)));
    for (const { key: name } of items.toReversed()) {
      const at = lineAt(name.range[0]);
      if (String(name) === "from") lines[at] = lines[at]?.replace(/(?<=:\s*)[^\s#]+/, from) ?? "";
      else if (!kept.includes(String(name))) lines.splice(at, 1);
    }
  }
  return `${lines.join("\n")}\n`.replaceAll("\n", old.match(/\r\n?|\n/)?.[0] ?? "\n");
}

function lineOf(route: string): string {
  return `${stringify(route, { lineWidth: 0 }).trim()}: untested`;
}
