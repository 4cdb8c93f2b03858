/**
 * Runs one file of SQL. Each statement is tried unchanged, unless it would reach another database: the server may be
 * the user's own.
 */
import { dirname, join } from "node:path";
import { Failure, messageOf } from "../../../core/fail.ts";
import { sqlTextAt, versionOf } from "../../start/migration-files.ts";
import { type Connection, connect } from "./connection.ts";
import type { OneDatabase } from "./one-database.ts";
import { type Dialect, type Statement, statementsIn } from "./script.ts";

export interface Loading {
  readonly url: string;
  readonly dialect: Dialect;
  readonly database: OneDatabase;
  /** Names a file or a statement that does not run as it is written. */
  readonly remark: (what: string, place: string) => void;
}

interface OpenScript extends Loading {
  readonly connection: Connection;
  /** The current file, followed by the files that include it. */
  readonly paths: readonly [string, ...string[]];
}

const OTHER_DATABASE = {
  postgres: /^((create|drop|alter) database\b|(grant|revoke|comment)\b[^']*? on database\b|\\c(onnect)?\b|use\b)/i,
  mysql:
    /^((create( or replace)?|drop|alter) (database|schema)\b|(grant|revoke)\b.* on (\w+ )?\S+\.|revoke\b(?!.* on )|use\b)/i,
};
/** A setting such as the isolation level or the collation decides how duplicates end, so the run's database gets it. */
const DATABASE_SETTING = {
  postgres: /^alter database (?:"[^"]+"|\S+) ((?:re)?set (?!tablespace).*)/is,
  mysql:
    /^(?:alter|create) (?:database|schema) (?:if not exists )?(?:\S+ )??((?:default )?(?:character set|charset|collate)\b.*)/is,
};
const INCLUDE = /^(?:\\(i|include|ir|include_relative|\.)|source)\s+'?(.+?)'?;?$/i;
const COPY_FROM_FILE = /^\\(copy\s.*?\sfrom)\s+(?:'([^']+)'|([^\s;]+))(.*)/i;
const ONLY_FOR_PSQL =
  /^\\(q?echo|warn|(un)?restrict|timing|pset|[xl]|d\w*|encoding|set\s+(ON_ERROR_STOP|ECHO|QUIET|VERBOSITY))\b/;
/** A deployment often creates its roles outside the migrations, and a role outlives the database of a run. */
const ABOUT_ROLES = [
  [
    /^(grant|revoke|alter (default privileges|role|user))\b|^alter [^,(]*(\(.*\))? owner to \S+$/i,
    /^(42704|42501|0LP01|ER_(PASSWORD_NO_MATCH|CANT_CREATE_USER_WITH_GRANT|NONEXISTING\w+|\w*ACCESS_DENIED\w*))$/,
    "leaves out rights of a role that is missing or out of reach",
  ],
  [/^create (role|user(?! mapping))\b/i, /^(42710|ER_CANNOT_USER)$/, "leaves out roles that exist already"],
] as const;
const OWN_TRANSACTIONS = /goose no transaction|transaction:false|notransaction/i;
/** PostgreSQL's codes for a statement that works only outside a transaction, or only after a commit. */
const NEEDS_COMMIT = /^(25001|55P04|55006|2D000)$/;

/** Each file gets a new session, so that the empty `search_path` of a dump does not break the next file. */
export async function loadScript(path: string, text: string, loading: Loading): Promise<void> {
  const { url, dialect } = loading;
  await using connection = await connect(url, dialect);
  const script: OpenScript = { ...loading, connection, paths: [path] };
  const statements = [...statementsIn(text, dialect, path)];
  loading.database.beginFile();
  const commits = OWN_TRANSACTIONS.test(text) || statements.some(({ code }) => /^(begin|start|commit)\b/i.test(code));
  if (dialect === "mysql" || versionOf(path) === undefined || commits) return await runAll(statements, script);
  // Migration tools use one transaction for each file, which `lock table` and `set local` need.
  await connection.run("begin");
  try {
    await runAll([...statements, { text: "commit", code: "commit", line: statements.at(-1)?.line ?? 1 }], script);
  } catch (error) {
    if (!NEEDS_COMMIT.test(codeOf((error as Error).cause))) throw error;
    await connection.run("rollback");
    loading.database.beginFile();
    await runAll(statements, script);
  }
}

async function runAll(statements: Iterable<Statement>, script: OpenScript): Promise<void> {
  for (const statement of statements) {
    const place = `${script.paths[0]}:${statement.line}`;
    await run(statement, place, script).catch((cause: unknown) => {
      throw cause instanceof Failure ? cause : new Failure("usage", `${place}: ${messageOf(cause)}`, { cause });
    });
  }
}

async function run(statement: Statement, place: string, script: OpenScript): Promise<void> {
  const { text, code, line, rows, generates } = statement;
  const { connection, dialect, remark } = script;
  script.database.check(code);
  const [, setting] = DATABASE_SETTING[dialect].exec(code) ?? [];
  if (setting !== undefined) {
    const [name] = dialect === "mysql" ? [""] : await connection.run("select quote_ident(current_database())");
    await connection.run(`alter database ${name} ${setting}`);
    return remark("gives the run's database the settings of another", place);
  }
  if (OTHER_DATABASE[dialect].test(code)) return remark("leaves out statements about other databases", place);
  if (code.startsWith("\\") || INCLUDE.test(code)) return runCommand(statement, script);
  const [, codes, what = ""] = ABOUT_ROLES.find(([pattern]) => pattern.test(code)) ?? [];
  if (codes !== undefined) return (await isRefused(text, codes, script)) ? remark(what, place) : undefined;
  const values = await connection.run(text, rows);
  if (!generates) return;
  const generated = values.flatMap((value) => [...statementsIn(String(value ?? ""), dialect)]);
  await runAll(
    generated.map((one) => ({ ...one, line })),
    script,
  );
}

async function runCommand({ code, rows }: Statement, script: OpenScript): Promise<void> {
  const { connection, dialect, paths } = script;
  if (ONLY_FOR_PSQL.test(code)) return;
  const [, copy, quoted, bare = "", options] = COPY_FROM_FILE.exec(code) ?? [];
  if (copy) return void (await connection.run(`${copy} stdin ${options}`, rows ?? sqlTextAt(quoted ?? bare)));
  const [, command = "", name] = INCLUDE.exec(code) ?? [];
  if (name === undefined)
    throw new Error(`only psql knows ${code.replace(/\s.*/s, "")}. Load this file with psql in start.migrate`);
  const path = /^ir|relative/.test(command) ? join(dirname(paths[0]), name) : name;
  if (paths.includes(path)) throw new Error(`${path} includes itself`);
  await runAll(statementsIn(sqlTextAt(path), dialect, path), { ...script, paths: [path, ...paths] });
}

/** Runs the statement. An error with one of these codes leaves an open transaction usable. */
async function isRefused(sql: string, codes: RegExp, { connection, dialect }: OpenScript): Promise<boolean> {
  const fails = (text: string, expected: RegExp) =>
    connection.run(text).then(
      () => false,
      (error: unknown) => expected.test(codeOf(error)) || Promise.reject(error),
    );
  const isInTransaction = dialect === "postgres" && !(await fails("savepoint idemproof", /^25P01$/));
  const hasFailed = await fails(sql, codes);
  if (isInTransaction) await connection.run(`${hasFailed ? "rollback to idemproof; " : ""}release idemproof`);
  return hasFailed;
}

function codeOf(error: unknown): string {
  return String((error as { code?: unknown } | undefined)?.code);
}
