/** Names the routes of the code that a file leaves untested, because the user's request or recording did not have them. */
import { isLoginPath } from "../keyless/route-words.ts";
import type { Route } from "../project/routes.ts";

const NAMED_MAX = 6;

/** `lines`: such as `POST /orders`, of each operation that the file tests or explains. */
export function untestedNotes(
  routes: readonly Pick<Route, "path" | "otherPaths">[],
  lines: readonly string[],
): readonly string[] {
  const known = lines.map((line) => line.split(" ")[1] ?? "");
  const open = routes.filter(
    ({ path, otherPaths }) =>
      !isLoginPath(path) && ![path, ...otherPaths].some((route) => known.some((one) => endsWithRoute(one, route))),
  );
  const paths = [...new Set(open.map(({ path }) => `POST ${path}`))];
  if (paths.length === 0) return [];
  const more = paths.length > NAMED_MAX ? `, and ${paths.length - NAMED_MAX} more` : "";
  return [
    `not tested: the code also seems to have ${paths.slice(0, NAMED_MAX).join(", ")}${more}. To test one, give init this file and its curl line`,
  ];
}

/** The code may not show the prefix of a route. */
function endsWithRoute(path: string, route: string): boolean {
  const [sent = [], own = []] = [path, route].map((one) => one.split("/").filter(Boolean).toReversed());
  if (own.every((part) => part.startsWith("{")) && own.length !== sent.length) return false;
  return own.every((part, index) => part === sent[index] || (part.startsWith("{") && index < sent.length));
}
