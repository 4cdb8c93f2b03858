/** Finds an example response for a dependency's route in the README. */
import { parseJson } from "../../core/json.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";

/** Matches JSON in backticks, in the sentence or code block that follows the route. */
const NEXT_JSON = /^(?:(?!\b(?:GET|POST|PUT|PATCH|DELETE)\b|\n#)[^{[]|\{\w+\}){0,200}?`(?:json)?\s*([{[][^`]*)`/;

/**
 * `route` is, for example, `GET /rates/*`. Handles only GET, because the JSON after a writing route may be its request
 * body.
 */
export function documentedResponse(files: ProjectFiles, route: string): unknown {
  const [method, path = ""] = route.split(" ");
  if (method !== "GET" || !/\w/.test(path)) return undefined;
  const parts = path.split("*").map((part) => part.replaceAll(/\W/g, "\\$&"));
  const named = new RegExp(`\\bGET \\S*?${parts.join("[^\\s/`?]+")}(?![\\w/-])`, "g");
  const text = files.text(files.paths.find((one) => /^readme\b/i.test(one)) ?? "");
  return [...text.matchAll(named)]
    .map(({ 0: whole, index }) => parseJson(NEXT_JSON.exec(text.slice(index + whole.length))?.[1] ?? ""))
    .find((body) => body !== undefined && !JSON.stringify(body).includes("${"));
}
