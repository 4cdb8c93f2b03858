/**
 * Updates the `not replayed` section in a test suite's snapshot file. Remaining entries keep their reasons and
 * comments.
 */
import { isMap, isNode, parseDocument, YAMLMap } from "yaml";
import type { RouteGap } from "../model/run/route-facts.ts";
import { plainRoute } from "../model/target/journeys.ts";
import { NOT_REPLAYED_KEY, parseSnapshot } from "./route-snapshot.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";

const ABOUT =
  " The suite reaches these routes, but some or all of their requests get no trial. A new such route makes a run inconclusive.";

/** If `isComplete` is set, `gaps` lists all such routes of the suite, and all other entries are removed. */
export function withUnreplayed(text: string, gaps: readonly RouteGap[], isComplete: boolean): string {
  const { notReplayed: listed = [] } = parseSnapshot(text);
  const added = gaps.filter(({ route }) => !listed.map(plainRoute).includes(plainRoute(route)));
  const removed = listed.filter(
    (one) => isComplete && gaps.every(({ route }) => plainRoute(route) !== plainRoute(one)),
  );
  if (added.length + removed.length === 0) return text;
  const document = parseDocument<YAMLMap, false>(withoutHiddenMarks(text).replaceAll("\r\n", "\n"));
  if (!isMap(document.contents)) document.contents = new YAMLMap();
  const { items } = document.contents;
  const pair = items.find(({ key }) => NOT_REPLAYED_KEY.test(String(key))) ?? document.createPair("not replayed", null);
  if (!items.includes(pair) && isNode(pair.key)) {
    Object.assign(pair.key, { spaceBefore: true, commentBefore: ABOUT });
    items.push(pair);
  }
  const routes = isMap(pair.value) ? pair.value : new YAMLMap();
  for (const route of listed) if (!routes.has(route)) routes.set(route, "accepted");
  for (const route of removed) routes.delete(route);
  for (const { route, reason } of added) routes.set(route, reason);
  routes.flow = false;
  pair.value = routes;
  return document
    .toString({ lineWidth: 0, flowCollectionPadding: false })
    .replaceAll("\n", text.match(/\r\n?|\n/)?.[0] ?? "\n");
}
