/** Leads a variable that names a store to the store that Idemproof starts. */
import { type SqlKind, type Stack, sqlKindOf, urlWith } from "./stack.ts";

export type Drivers = Pick<Stack, "libraries" | "urlOf">;

const SQL_NAME =
  /(^|_)(DB|DATABASE|DATASOURCE|SQL|SQLALCHEMY|TYPEORM|JDBC|POSTGRES(QL)?|PG|MYSQL|MARIADB|SQLITE)(_|$)|^PG|^DB[A-Z]+$|^DSN$/;
const PARTS = {
  host: /(HOST(NAME)?|SERVER)$/,
  port: /PORT$/,
  user: /USER(NAME)?$/,
  password: /(PASS(WORD)?|PWD)$/,
  database: /(_NAME|DBNAME|_DB|DATABASE)$/,
};
const WHOLE = /(URL|URI|DSN|CONN(ECTION)?(_?STR(ING)?)?)$/;
const SQLITE_FILE = /\.(db|sqlite3?)(\?.*)?$/;

/** The kind of SQL database that a value names. */
export function kindIn(value: string): SqlKind | undefined {
  if (/^(jdbc:)?(postgres|postgis|psql|pgsql)[\w+]*:\/\/|\b(dbname|sslmode)=/i.test(value)) return "postgres";
  if (/^(jdbc:)?(mysql|mariadb)[\w+]*:\/\/|@tcp\(/i.test(value)) return "mysql";
  return /^(jdbc:)?sqlite[\w+]*:/i.test(value) || SQLITE_FILE.test(value) ? "sqlite" : undefined;
}

/** `value`: what the project has there. `usual`: its kind of SQL database. Undefined: the variable names no such store. */
export function storeValue(name: string, value: string, usual: SqlKind, drivers: Drivers): string | undefined {
  const kind = kindIn(value);
  if (kind !== undefined) return sqlUrl(kind, value, drivers);
  if (/^rediss?:\/\//i.test(value)) return "${redis}";
  if (/^(py)?amqps?:\/\//i.test(value)) return "${amqp}";
  // Such as MongoDB, or a database behind HTTP.
  if (/^[\w+]+:\/\//.test(value) || /MONGO|DYNAMO/.test(name)) return undefined;
  const isBroker = /^(CELERY_)?(BROKER_URL|RESULT_BACKEND)$/.test(name);
  if (isBroker) return /redis/i.test(drivers.libraries) ? "${redis}" : "${amqp}";
  const sql = /MYSQL|MARIADB/.test(name) ? "mysql" : /POSTGRES|PG/.test(name) ? "postgres" : usual;
  const store = /REDIS|VALKEY/.test(name) ? "redis" : /RABBIT|AMQP/.test(name) ? "amqp" : SQL_NAME.test(name) && sql;
  if (store === false) return undefined;
  if (WHOLE.test(name)) return store === "redis" || store === "amqp" ? `\${${store}}` : sqlUrl(store, "", drivers);
  const hasPort = /ADDR(ESS)?$/.test(name) || (PARTS.host.test(name) && /:\d+$/.test(value));
  if (hasPort && store !== "sqlite") return `\${${store}.host}:\${${store}.port}`;
  if (store === "sqlite") return /(PATH|FILE|FILENAME|_NAME|DB|DATABASE)$/.test(name) ? "${scratch}/app.db" : undefined;
  if (/SSL_?MODE$/.test(name)) return "disable";
  if (/(SSL|TLS)$/.test(name) && /^(true|1)$/i.test(value)) return "false";
  const [part] = Object.entries(PARTS).find(([, pattern]) => pattern.test(name)) ?? [];
  return part && `\${${store}.${part}}`;
}

/** In the form that the project has, because its driver reads that form. */
function sqlUrl(kind: SqlKind, value: string, { urlOf }: Drivers): string {
  const [, scheme = ""] = /^([\w+:]+?):(?:\/\/|(?=[./\w]))/.exec(value) ?? [];
  if (kind === "sqlite") {
    if (value === "") return urlOf?.(kind) ?? "${scratch}/app.db";
    const [prefix = ""] = /^(jdbc:sqlite:|sqlite[\w+]*:\/{0,3}|file:)/.exec(value) ?? [];
    return `${prefix}\${scratch}/app.db`;
  }
  const [, jdbc] = /^(jdbc:\w+):/.exec(value) ?? [];
  if (jdbc !== undefined) return `${jdbc}://\${${kind}.host}:\${${kind}.port}/\${${kind}.database}`;
  const isOfDriver = value.includes("://") && (scheme.includes("+") || (scheme === "postgresql" && !urlOf?.(kind)));
  return isOfDriver && !/prisma/.test(scheme) ? urlWith(scheme, kind) : (urlOf?.(kind) ?? `\${${kind}}`);
}

/** The drivers decide, unless there are several and the project's addresses name one of them. */
export function usualKind(values: readonly string[], { libraries }: Drivers): SqlKind {
  return values.map(kindIn).find(Boolean) ?? sqlKindOf(libraries) ?? "postgres";
}
