/**
 * Keeps a suite inside the run's own databases, on a server that the user gave to the run. The name of each such
 * database contains `main`, the random name of the service's database.
 */
import { hash } from "node:crypto";

/** These statements reach beyond the database of their connection. */
const OF_THE_SERVER =
  /(?<=(?:^|;|\b(?:begin|then|else))\s*)\b(?:create|drop|alter)\s+(database|role|user|group|system|tablespace)\s+(?:if\s+exists\s+)?("[^"]*"|[^\s;]*)|\b(?:drop|reassign)\s+owned\b|\bpg_(?:terminate|cancel)_backend\b/gi;
const COMMENT = /--.*|\/\*[\s\S]*?\*\//g;

/** A connection to any other database, also to `postgres`, gets a database of the run in its place. */
export function ownDatabaseFor(wanted: string, main: string): string {
  return wanted.includes(main) ? wanted : `${main}_test_${hash("sha1", wanted).slice(0, 8)}`;
}

/** Returns why this SQL must not reach the server, or undefined if it may. */
export function refusalOf(sql: string, main: string): string | undefined {
  const isAllowed = ([text, kind = "", name = ""]: RegExpMatchArray): boolean =>
    /^pg_/i.test(text) ? sql.includes(main) : /database/i.test(kind) && name.includes(main);
  const found = [sql, sql.replace(COMMENT, " ")].flatMap((one) => [...one.matchAll(OF_THE_SERVER)]);
  const [statement] = found.find((one) => !isAllowed(one)) ?? [];
  return (
    statement &&
    `Idemproof refused \`${statement}\`, because it could change other data on the server of --database. Let the suite take the name of its database from a variable`
  );
}
