/** Reads the marker comments, such as `-- +goose Up`, with which migration tools divide a SQL file. */
import { Failure } from "../../../core/fail.ts";
import { TERN_DOWN } from "../../start/migration-files.ts";

/** Matches the "up" and "down" markers with which goose, dbmate, and sql-migrate keep both directions in one file. */
const DIRECTION = /^\s*--\s*(?:\+goose\s+|\+migrate\s+|migrate:)(up|down)\b/i;
const NODE_PG_DIRECTION = /^\s*--[\s-]*(up|down)\s+migration(.*)/i;
const TERN_TEMPLATE = /\{\{-?\s*(\.\w|(template|env|if|range) )/;
const UNKNOWN_TO_US = /^--\s*\+goose\s+(?!\s|(up|down|statement(begin|end)|no transaction|envsub off)\b)/i;

/** Matches the markers that end a statement for Drizzle, goose, or sql-migrate, even without a semicolon. */
export const STATEMENT_END = /--> statement-breakpoint|--[ \t]*\+(?:goose|migrate)[ \t]+StatementEnd/i;

/** Blanks the lines that undo the migration. Throws at a line that only the migration's own tool can run. */
export function forwardPartOf(file: string, path: string): string {
  const lines = file.split(/\r\n?|\n/);
  const [isOfNodePg, isOfTern] = [hasNodePgSections(lines), file.includes(TERN_DOWN)];
  const firstMark = isOfNodePg ? lines.findIndex((line) => NODE_PG_DIRECTION.test(line)) : 0;
  const above = lines.slice(0, firstMark).findIndex((line) => /^(create|alter|drop|insert|update|delete) /i.test(line));
  if (above >= 0)
    throw new Failure(
      "usage",
      `${path}:${above + 1}: node-pg-migrate skips SQL above its marks. Move it below "-- Up Migration", or run your tool in start.migrate`,
    );
  let isForward = true;
  const forward = lines.map((line, at) => {
    const [, direction] = DIRECTION.exec(line) ?? (isOfNodePg ? NODE_PG_DIRECTION.exec(line) : null) ?? [];
    if (direction || line.trim() === TERN_DOWN) isForward = direction?.toLowerCase() === "up";
    if (!isForward) return "";
    if (UNKNOWN_TO_US.test(line)) throw needsTool(`${path}:${at + 1}`, "goose", "this directive");
    if (isOfTern && TERN_TEMPLATE.test(line)) throw needsTool(`${path}:${at + 1}`, "tern", "this template");
    return line;
  });
  return forward.join("\n");
}

/**
 * Whether a file has the "Up Migration" and "Down Migration" markers of node-pg-migrate, and not only similar prose.
 */
function hasNodePgSections(lines: readonly string[]): boolean {
  const firstSql = lines.findIndex((line) => !/^\s*(--|$)/.test(line));
  const directions = lines.map((line, at) => {
    const [, direction = "", rest = ""] = NODE_PG_DIRECTION.exec(line.toLowerCase()) ?? [];
    return direction === "down" && at < firstSql && /\w/.test(rest) ? "" : direction;
  });
  return directions.includes("up") && directions.includes("down");
}

function needsTool(place: string, tool: string, what: string): Failure {
  return new Failure("usage", `${place}: only ${tool} knows ${what}. Run ${tool} in start.migrate`);
}
