/** Finds the database on which each rule of a target file runs. */
import { Failure } from "../../../core/fail.ts";
import { filledIn } from "../../../core/placeholder.ts";
import { statementOf } from "../../../model/target/rule-sql.ts";
import type { Target, TargetFile } from "../../../model/target/target.ts";
import { sqliteFileOf } from "../../../service/databases/sqlite-file.ts";
import { SQL_SCHEMES, storeAt } from "../../../service/stores/list.ts";

/** A rule on one database. A rule with several databases has one entry for each. */
export interface PlacedRule {
  readonly name: string;
  readonly sql: string;
  readonly url: string;
}

/**
 * Pairs each rule's query with a database URL. `databases` maps the environment's database names to URLs. Throws a
 * `usage` failure if a rule has no database.
 */
export function placedRules(target: Target, databases: Readonly<Record<string, string>>): readonly PlacedRule[] {
  return Object.entries(target.file.rules ?? {}).flatMap(([name, rule]) => {
    const { sql, on } = typeof rule === "string" ? { sql: rule, on: undefined } : rule;
    const places = on === undefined ? [onlyPlace(target, name, databases)] : [on].flat();
    return places.map((place) => {
      const url = place.includes("://") ? place : databases[place];
      if (url === undefined)
        throw ruleMistake(target, name, `found \`on: ${place}\`, expected a database of this run: ${URL_FIX}`);
      return { name, sql: filledIn(statementOf(sql).sql, {}), url };
    });
  });
}

export function ruleMistake({ file, places = {} }: Target, name: string, problem: string): Failure {
  return new Failure("usage", `${places[`rules.${name}`] ?? file.name}: rules.${name}: ${problem}`);
}

const URL_FIX = `write the rule as { sql: …, on: … }, with a ${SQL_SCHEMES} URL or sqlite://<path> in \`on\``;

function onlyPlace(target: Target, name: string, databases: Readonly<Record<string, string>>): string {
  const started = Object.entries(databases).flatMap(([one, url]) => (storeAt(url)?.sql ? one : []));
  const known = [...new Set([...started, ...namedPlaces(target.file)])];
  const guess = sqliteFileOf(target.file)?.path;
  const [only, other] = known.length === 0 && guess !== undefined ? [`sqlite://${guess}`] : known;
  if (only === undefined) throw ruleMistake(target, name, `found no SQL database, expected one: ${URL_FIX}`);
  if (other === undefined) return only;
  // Do not print a URL, because it may contain a password.
  const example = only.includes("://") ? "…" : only;
  const problem = `found ${known.length} SQL databases, expected one: write the rule as { sql: …, on: ${example} }`;
  throw ruleMistake(target, name, problem);
}

function namedPlaces({ effects, totals, records, tables, rules = {} }: TargetFile): readonly string[] {
  return [effects, totals, records, tables, ...Object.values(rules)].flatMap((source) =>
    typeof source === "object" && "on" in source ? (source.on ?? []) : [],
  );
}
