/** Selects the routes that use the tables which a changed migration alters. */
import { orElse } from "../../../core/or-else.ts";
import { statementsIn } from "../../../service/stores/sql-loader/script.ts";
import { UNREADABLE } from "../git-changes.ts";
import type { ProjectCode } from "../project-code.ts";
import { type Concern, type Evidence, unplaced } from "../reach/evidence.ts";
import { concernOfTables, tablesInSql, tablesOfModel } from "../reach/tables.ts";
import { isCode } from "../syntax/languages.ts";
import { nodesAround, nodesIn, type SyntaxNode } from "../syntax/syntax-node.ts";

/** The tables that each changed statement of a migration names. `isPartial` says that it may also affect others. */
type Touched = readonly {
  readonly statement: string;
  readonly tables: readonly string[];
  readonly isPartial?: boolean;
}[];

/** The report shows at most this many characters of a migration's statement. That is enough to find the statement. */
const SHOWN_LENGTH = 40;
const TABLES_SHOWN_MAX = 3;
const FOLDER = /(^|\/)(migrations?|alembic\/versions|db\/migrate)\//;
const IS_SQL = /^\s*(create|alter|drop|insert|update|delete|truncate|do|set|select|call)\s/i;
/**
 * Matches SQL statements that affect only the tables that they name. Other statements, such as `create function`, may
 * affect any table.
 */
const ON_TABLES =
  /^((create|alter|drop)\s+(unlogged\s+)?table|(create|drop)\s+(unique\s+|or\s+replace\s+)?(index|trigger)|insert|update|delete|truncate)\b/i;
/** Such a statement, like one that is removed, may take a guard away. Only the races of a whole run show that. */
const REMOVES = /(?<![a-z])(drop|remove|replace|disable)/i;
const HARMLESS = /^(begin|commit|start\s+transaction)\s*;?$|^comment\s+on\b/i;

export function isMigration(file: string): boolean {
  return /\.(sql|prisma)$/.test(file) || (FOLDER.test(file) && isNumberedCode(file));
}

/**
 * Recognises a migration outside the usual folders: a numbered file that the service does not import, and that defines
 * a function `up` or `upgrade`. Migration tools call that function.
 */
export function looksLikeMigration(file: string, { code, users }: Evidence): boolean {
  const isStep = ({ names, defines }: SyntaxNode): boolean =>
    defines === "function" && /^up(grade)?$/.test(names[0] ?? "");
  return (
    isNumberedCode(file) &&
    [code.oldTreeOf(file), code.treeOf(file)].flatMap(nodesIn).some(isStep) &&
    users.importersOf(file).length === 0
  );
}

function isNumberedCode(file: string): boolean {
  return isCode(file) && /\d/.test(file.replace(/.*\//, ""));
}

/**
 * Whether the file is only metadata that the Drizzle ORM keeps about migrations: a schema snapshot, or a journal that
 * has only gained new migrations. We can ignore such a file, because we analyse the SQL files of those migrations.
 */
export function onlyListsMigrations(file: string, { changes }: ProjectCode): boolean {
  if (/\/meta\/\d+_snapshot\.json$/.test(file)) return true;
  if (!file.endsWith("/meta/_journal.json")) return false;
  const tagsIn = (text = ""): readonly string[] => text.match(/(?<="tag":\s*")[^"]+/g) ?? [];
  const [old, now] = [tagsIn(changes.oldTextOf(file)), tagsIn(changes.textOf(file))];
  const isChanged = (tag: string): boolean => changes.changed.some((one) => one.endsWith(`/${tag}.sql`));
  return (
    now.length > old.length && now.every((tag, index) => (index < old.length ? old[index] === tag : isChanged(tag)))
  );
}

export function concernOfMigration(file: string, evidence: Evidence): Concern {
  const touched = touchedBy(file, evidence.code, evidence.tables);
  if (touched === undefined) return unplaced(file, "not parsed");
  const open = touched.flatMap(({ statement, tables, isPartial }) =>
    isPartial || tables.length === 0 ? statement : [],
  );
  const gone = goneAmong(open, file, evidence.code);
  const removal = open.find((statement) => REMOVES.test(statement) || gone.includes(statement));
  const unclear = removal ?? open[0];
  const tables = [...new Set(touched.flatMap((one) => one.tables))];
  const shown = unclear && unclear.length > SHOWN_LENGTH ? `${unclear.slice(0, SHOWN_LENGTH)}…` : unclear;
  const unknown = `the tables of \`${shown}\` are unknown`;
  if (removal !== undefined) return { change: file, requests: evidence.requests, tie: `and ${unknown}` };
  const tie = `which changes ${tables.length > TABLES_SHOWN_MAX ? "its tables" : tables.join(", ")}`;
  return {
    ...concernOfTables({ change: file, tie }, tables, evidence),
    ...(shown !== undefined && { firstPass: unknown }),
  };
}

/** The statements that a file of SQL no longer has. */
function goneAmong(statements: readonly string[], file: string, { changes }: ProjectCode): readonly string[] {
  if (statements.length === 0 || !file.endsWith(".sql")) return [];
  const now = changedStatements("", changes.textOf(file) ?? "");
  return statements.filter((one) => !now?.includes(one));
}

function touchedBy(file: string, code: ProjectCode, tables: readonly string[]): Touched | undefined {
  const [old = "", now = ""] = [code.changes.oldTextOf(file), code.changes.textOf(file)];
  if (old === UNREADABLE || now === UNREADABLE) return undefined;
  if (isCode(file))
    return code.isUnderstood(file) ? touchedByCode([code.oldTreeOf(file), code.treeOf(file)], tables) : undefined;
  if (/(^|[/._])down\.sql$/.test(file)) return [];
  if (file.endsWith(".sql")) return touchedBySql(old, now, tables);
  const blocksOf = (text: string): readonly string[] =>
    text
      .replace(/^\s*\/\/.*/gm, "")
      .split(/^(?=\w+ \w+ \{)/m)
      .map(spaced);
  return differing(blocksOf(old), blocksOf(now)).map((block) => {
    const name = /@@map\("([^"]+)"/.exec(block) ?? /^model (\w+)/.exec(block);
    return { statement: block, tables: tablesOfModel(name?.[1] ?? "", tables) };
  });
}

function touchedBySql(old: string, now: string, tables: readonly string[]): Touched | undefined {
  // In `references orders`, do not count `orders` as changed. A foreign key affects `orders` only in a cascading
  // delete. A request with such a delete also uses the table that has the foreign key, so it is selected anyway.
  const own = (sql: string): string => sql.replace(/\breferences\s+\S+/gi, "");
  return changedStatements(old, now)
    ?.filter((sql) => !HARMLESS.test(sql))
    .map((sql) => ({ statement: sql, tables: tablesInSql(own(sql), tables), isPartial: !ON_TABLES.test(sql) }));
}

function touchedByCode(versions: readonly SyntaxNode[], tables: readonly string[]): Touched | undefined {
  const isSkipped = ({ names, defines }: SyntaxNode): boolean =>
    (defines ? /^down(grade)?$/ : /^dependencies$/).test(names[0] ?? "");
  const nodes = versions.flatMap(nodesIn).filter((one) => !nodesAround(one).some(isSkipped));
  const touched = nodes.flatMap((node): Touched => {
    const queries = node.strings.filter((text) => IS_SQL.test(text));
    const named = node.strings.flatMap((text) => tablesOfModel(text, tables));
    const hidesTables = (name: string): boolean =>
      /^(execute|query|raw|RunSQL|drop_index)$/.test(name) || (/table$/i.test(name) && node.strings.length === 0);
    const unclear = node.calls.find((chain) => hidesTables(chain.at(-1) ?? ""));
    if (queries.length > 0)
      return queries.flatMap((sql) => touchedBySql("", sql, tables) ?? { statement: spaced(sql), tables: [] });
    return named.length > 0 || unclear
      ? [{ statement: `${unclear?.join(".")}(${spaced(node.strings[0] ?? "…")})`, tables: named }]
      : [];
  });
  return touched.length > 0 ? touched : undefined;
}

/** Lists the statements that were added, removed, or reordered. Returns undefined if the SQL cannot be split. */
export function changedStatements(old: string, now: string): readonly string[] | undefined {
  const withoutComments = (sql: string): string =>
    sql.replace(/('[^']*')|--.*|\/\*(?![!+])[\s\S]*?\*\//g, (_, text = " ") => text);
  const split = (sql: string): readonly string[] =>
    [...statementsIn(sql, "postgres")]
      .map(({ text, rows = "" }) => spaced(withoutComments(text) + rows))
      .filter(Boolean);
  return orElse(() => differing(split(old), split(now)), undefined);
}

function differing(old: readonly string[], now: readonly string[]): readonly string[] {
  const [inOld, inNew] = [new Set(old), new Set(now)];
  const [kept, still] = [old.filter((one) => inNew.has(one)), now.filter((one) => inOld.has(one))];
  const moved = [...kept.filter((one, index) => still[index] !== one), ...still.slice(kept.length)];
  return [...old.filter((one) => !inNew.has(one)), ...now.filter((one) => !inOld.has(one)), ...moved];
}

function spaced(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}
