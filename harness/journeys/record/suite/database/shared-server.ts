/**
 * Keeps a suite inside the run's own databases, on a server that the user gave to the run. The name of each such
 * database contains `main`, the random name of the service's database. The filter is for a server on which the suite
 * cannot get a role of its own.
 */
import { hash } from "node:crypto";

const STATEMENT_START = /(?<=(?:^|;|\b(?:begin|then|else|loop|execute\s+(?:format\s*\(\s*)?'))\s*)/;
/** These statements reach beyond the database of their connection. The group has the databases that they name. */
const OF_THE_SERVER = [
  /(?:create|drop|alter|comment\s+on)\s+database\s+(?:if\s+exists\s+)?("[^"]*"|[^\s;]*)/,
  /(?:grant|revoke)\s[^;]*?\bon\s+database\s+([^;]*?)\s+(?:to|from)\b/,
  /(?:create|drop|alter)\s+(?:role|user|group|system|tablespace)\s+[^\s;]*|(?:drop|reassign)\s+owned\b/,
  /(?:grant|revoke)\s(?![^;]*\bon\s+(?!\s|tablespace\b|parameter\b))[^;]*/,
].map(({ source }) => new RegExp(`\\b${STATEMENT_START.source}(?:${source})`, "gi"));
/** These act on the rows of a shared catalog, so their condition must select a database of the run. */
const BY_CONDITION =
  /\b(?:update|delete\s+from|insert\s+into)\s+(?:only\s+)?(?:"?pg_catalog"?\.)?"?pg_(?:database|auth\w+|db_role_setting|tablespace)\b|\bpg_(?:terminate|cancel)_backend\b/i;
const COMMENT = /--.*|\/\*[\s\S]*?\*\//g;

/** A connection to any other database, also to `postgres`, gets a database of the run in its place. */
export function ownDatabaseFor(wanted: string, main: string): string {
  return wanted.includes(main) ? wanted : `${main}_test_${hash("sha1", wanted).slice(0, 8)}`;
}

/** Returns why this SQL must not reach the server, or undefined if it may. */
export function refusalOf(sql: string, main: string): string | undefined {
  const selectsOwn = new RegExp(`datname"?\\s*(=|like)\\s*(current_database\\(|'[^']*${main})`, "i");
  const [statement] = [sql, sql.replace(COMMENT, " ")].flatMap((text) => [
    ...OF_THE_SERVER.flatMap((pattern) => [...text.matchAll(pattern)])
      .filter(([, names = ""]) => names.split(",").some((name) => !name.includes(main)))
      .map(([found]) => found),
    ...text
      .split(";")
      .flatMap((one) => (selectsOwn.test(one) && !/\bor\b/i.test(one) ? [] : (BY_CONDITION.exec(one)?.[0] ?? []))),
  ]);
  return (
    statement &&
    `Idemproof refused \`${statement}\`, because it could change other data on the server of --database. Let the suite take the name of its database from a variable`
  );
}
