/** Selects the routes that an edited statement of the test calls. Any other edit gives each route the first pass. */
import type { CoveredRequest } from "../../../model/target/selection.ts";
import { type Concern, type Evidence, unplaced } from "../reach/evidence.ts";
import { stringsIn } from "../reach/tables.ts";
import { hasWord, matchingRequests, methodsAmong } from "../syntax/declared-routes.ts";
import { isCode } from "../syntax/languages.ts";
import { nodesAround, type SyntaxNode } from "../syntax/syntax-node.ts";

const OF_TEST = "part of the test";

export function concernsOfTest(file: string, evidence: Evidence): readonly Concern[] {
  const { code } = evidence;
  if (!isCode(file) || !code.isUnderstood(file)) return [unplaced(file, OF_TEST)];
  return code.editsOf(file).map(({ node }) => {
    const change = `${file}:${node.line}`;
    const statement = nodesAround(node).find(({ kind }) => !["member", "item", "list"].includes(kind)) ?? node;
    const requests = sentBy(statement, evidence);
    return requests.length > 0 ? { change, requests, tie: "which sends it" } : unplaced(change, OF_TEST);
  });
}

/** Gives each route the first pass if the test imports this file of the service, and names an edited definition. */
export function concernsOfShared(file: string, { code, imports, testFiles }: Evidence): readonly Concern[] {
  const texts = [...testFiles].filter((one) => imports.importsOf(one).includes(file)).map(code.textOf);
  if (texts.length === 0) return [];
  const names = code.editsOf(file).flatMap(({ node }) => nodesAround(node).at(-2)?.names ?? []);
  const words = new Set(texts.flatMap((text) => text.match(/[\w$]+/g) ?? []));
  return names.some((name) => name === "default" || words.has(name)) ? [unplaced(file, OF_TEST)] : [];
}

/** Finds the recorded requests that this code sends, by the URL paths in its strings. */
function sentBy(node: SyntaxNode, { requests }: Evidence): readonly CoveredRequest[] {
  const strings = stringsIn(node);
  const paths = strings
    .flatMap(
      (text) => /^(?:\{[^}]*\}|https?:\/\/[^/]+|[A-Z]+ )?(\/[^?\s]*)/.exec(text.replace(/\{[^}]*\}/g, "{}"))?.[1] ?? [],
    )
    .filter(hasWord);
  const methods = paths.length === 1 ? methodsAmong(strings) : [];
  // Also match prefixes, because code such as `"/orders/" + id` contains only the start of a path.
  return matchingRequests({ methods, paths: paths.map((path) => path.replace(/\/$/, "/*")) }, requests);
}
