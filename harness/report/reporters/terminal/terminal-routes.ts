/** The table of routes for the terminal, and what kept a run from finishing them. */

import type { Report } from "../../report.ts";
import type { ShownRoutes } from "../route-rows.ts";
import { type Colors, mark } from "./terminal-style.ts";

/** One long path must not push the other rows off the screen. */
const PATH_CHARACTERS_MAX = 48;

export function routeLines({ rows, folded }: ShownRoutes, colors: Colors): readonly string[] {
  if (rows.length === 0) return [];
  const methods = Math.max(...rows.map(({ method }) => method.length));
  const paths = Math.min(PATH_CHARACTERS_MAX, Math.max(...rows.map(({ path }) => path.length)));
  return [
    colors.dim(`    ${"route".padEnd(methods + 1 + paths)}  a repeat`),
    ...rows.map(
      (row) => `  ${mark(row.mark, colors)} ${row.method.padEnd(methods)} ${row.path.padEnd(paths)}  ${row.text}`,
    ),
    ...(folded === undefined ? [] : [`  ${mark("skip", colors)} ${folded}  ${colors.dim("(--verbose lists all)")}`]),
  ];
}

/** Without a failure, the reason of the verdict has them. The table names the routes that a run has not finished. */
export function obstacleLines({ verdict, routes = [], ending, scenarios }: Report): readonly string[] {
  if (scenarios.some(({ id, skipKind }) => id.endsWith("journey") && skipKind === "no-time"))
    return [
      "--budget ended the run before each route had all its trials. Give it more time, or use --route or --shard",
    ];
  if (verdict !== "fail" || ending !== "done" || scenarios.some(({ skipKind }) => skipKind === "bail")) return [];
  return [...new Set(routes.flatMap(({ obstacles = [] }) => obstacles))].map((one) => `inconclusive: ${one}`);
}
