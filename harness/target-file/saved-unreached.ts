/** Reads and writes the part `unreached` of a snapshot: the writing routes that no test sends. */
import { isNode, isMap as isYamlMap, parseDocument, YAMLMap } from "yaml";
import { isMap } from "../core/json.ts";
import type { RouteList } from "../model/run/route-list.ts";
import { shapeOf } from "../model/target/route-match.ts";
import { ROUTE_ORIGINS, type SavedUnreached } from "../model/target/service-routes.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";

export const UNREACHED_KEY = /^\s*unreached\s*$/i;
const ABOUT =
  " No test sends these writing routes. Any other such route raises a question, until you add its line here.";
const ROUTE = /^[a-z]+\s+\//i;

/** Returns an error message if the part is invalid. */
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

/** Lists the unreached routes, apart from new ones and those with an answer. Remaining lines keep their comments. */
export function withUnreached(text: string, { from, unreached }: RouteList): string {
  const document = parseDocument<YAMLMap, false>(withoutHiddenMarks(text).replaceAll("\r\n", "\n"));
  if (!isYamlMap(document.contents)) document.contents = new YAMLMap();
  const { items } = document.contents;
  const pair = items.find(({ key }) => UNREACHED_KEY.test(String(key))) ?? document.createPair("unreached", null);
  const lines = isYamlMap(pair.value) ? pair.value : new YAMLMap();
  const listed = lines.items.map(({ key }) => String(key)).filter((one) => one !== "from");
  const [before, now] = [new Set(listed.map(shapeOf)), new Set(unreached.map(({ route }) => shapeOf(route)))];
  const added = unreached.filter(({ route, isNew, isMarked }) => !isNew && !isMarked && !before.has(shapeOf(route)));
  const removed = listed.filter((one) => !now.has(shapeOf(one)));
  if (added.length + removed.length === 0 && lines.get("from") === from) return text;
  if (!items.includes(pair) && isNode(pair.key)) {
    Object.assign(pair.key, { spaceBefore: true, commentBefore: ABOUT });
    items.push(pair);
  }
  lines.set("from", from);
  for (const route of removed) lines.delete(route);
  for (const { route } of added) lines.set(route, "untested");
  lines.flow = false;
  pair.value = lines;
  return document
    .toString({ lineWidth: 0, flowCollectionPadding: false })
    .replaceAll("\n", text.match(/\r\n?|\n/)?.[0] ?? "\n");
}
