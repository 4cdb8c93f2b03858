/** Points a variable with a store's address to the store that Idemproof starts. */

import { type SqlKind, type Stack, sqlKindOf, urlWith } from "../stacks/stack.ts";
import { MONGO } from "./mongo-server.ts";

export interface Drivers extends Pick<Stack, "libraries" | "urlOf"> {
  /** True if the run starts a MongoDB server. */
  readonly hasMongo?: boolean;
}

const SQL_NAME =
  /(^|_)(DB|DATABASE|DATASOURCE|SQL|SQLALCHEMY|TYPEORM|JDBC|POSTGRES(QL)?|PG|PG?SQL|MYSQL|MARIADB|SQLITE)(_|$)|^PG|^DB[A-Z]+$|^DSN$/;
const PARTS = {
  host: /(HOST(NAME)?|SERVER)$/,
  port: /PORT$/,
  user: /USER(_?NAME)?$/,
  password: /(PASS(WORD)?|PWD)$/,
  database: /(_NAME|DBNAME|_DB|DATABASE)$/,
};
const WHOLE = /(URL|URI|DSN|CONN(ECTION)?(_?STR(ING)?)?)$/;
const DRIVER_NAME = /^(pg|pgsql|postgres(ql)?|mysql2?|mariadb|sqlite3?)$/;
const OTHER_STORE = /REDIS|VALKEY|MONGO|CLICKHOUSE|INFLUX|NEO4J|COUCH|ORACLE|MSSQL|SNOWFLAKE/;
/** Also matches the ports right after the default, which a second server on a developer's machine uses. */
const USUAL_PORTS = [
  ["postgres", /^543\d$/],
  ["mysql", /^330[6-9]$/],
  ["redis", /^63(79|80)$/],
] as const;
const SQLITE_FILE = /\.(db|sqlite3?)(\?.*)?$/;

/** Detects the kind of SQL database from a connection string or a file name. */
export function kindIn(value: string): SqlKind | undefined {
  if (/^(jdbc:)?(postgres|postgis|psql|pgsql)[\w+]*:\/\/|\b(dbname|sslmode)=/i.test(value)) return "postgres";
  if (/^(jdbc:)?(mysql|mariadb)[\w+]*:\/\/|@tcp\(/i.test(value)) return "mysql";
  return /^(jdbc:)?sqlite[\w+]*:/i.test(value) || SQLITE_FILE.test(value) ? "sqlite" : undefined;
}

/**
 * The variable's value for the run, or undefined if it names no supported store. `value` is its value in the project.
 * `usual` is the project's kind of SQL database.
 */
export function storeValue(name: string, value: string, usual: SqlKind, drivers: Drivers): string | undefined {
  const kind = kindIn(value);
  if (kind !== undefined) return sqlUrl(kind, value, drivers);
  if (/^rediss?:\/\//i.test(value)) return "${redis}";
  if (/^(py)?amqps?:\/\//i.test(value)) return "${amqp}";
  const mongo = drivers.hasMongo ? mongoValue(name, value, drivers) : undefined;
  if (mongo !== undefined) return mongo;
  // Skips other stores, such as MongoDB or a database behind HTTP.
  if (/^[\w+]+:\/\//.test(value) || /MONGO|DYNAMO/.test(name)) return undefined;
  const isBroker = /^(CELERY_)?(BROKER_URL|RESULT_BACKEND)$/.test(name);
  if (isBroker) return /redis/i.test(drivers.libraries) ? "${redis}" : "${amqp}";
  const sql = /POSTGRES|PG|PSQL/.test(name) ? "postgres" : (sqlKindOf(name) ?? usual);
  const store = /REDIS|VALKEY/.test(name) ? "redis" : /RABBIT|AMQP/.test(name) ? "amqp" : SQL_NAME.test(name) && sql;
  if (store === false) return undefined;
  // The project's value is `host:port`, so keep that format even if the name suggests a URL.
  if (store === "redis" && /^[\w.-]*:\d+$/.test(value)) return "${redis.host}:${redis.port}";
  // This variable selects a driver, and holds no address.
  if (WHOLE.test(name) && DRIVER_NAME.test(value)) return undefined;
  if (WHOLE.test(name)) return store === "redis" || store === "amqp" ? `\${${store}}` : sqlUrl(store, "", drivers);
  const hasPort = /ADDR(ESS)?$/.test(name) || (PARTS.host.test(name) && /:\d+$/.test(value));
  if (hasPort && store !== "sqlite") return `\${${store}.host}:\${${store}.port}`;
  if (store === "sqlite") return /(PATH|FILE|FILENAME|_NAME|DB|DATABASE)$/.test(name) ? "${scratch}/app.db" : undefined;
  if (/SSL_?MODE$/.test(name)) return "disable";
  if (/(SSL|TLS)$/.test(name) && /^(true|1)$/i.test(value)) return "false";
  const [part] = Object.entries(PARTS).find(([, pattern]) => pattern.test(name)) ?? [];
  return part && `\${${store}.${part}}`;
}

function mongoValue(name: string, value: string, { libraries }: Drivers): string | undefined {
  if (/^mongodb(\+srv)?:/.test(value)) return MONGO.url;
  const isIts = name.includes("MONGO") || (/^(DB|DATABASE)_/.test(name) && sqlKindOf(libraries) === null);
  if (!isIts || value.includes("://")) return undefined;
  if (WHOLE.test(name)) return MONGO.url;
  if (PARTS.host.test(name)) return "127.0.0.1";
  if (PARTS.port.test(name)) return MONGO.port;
  return PARTS.database.test(name) ? "app" : undefined;
}

/**
 * Returns a standard name, such as `POSTGRES_USER` for `OLTP_USER`, if the variables with that prefix form a store's
 * address. They must have a host, plus either a store's default port or a database and a user. Other names are returned
 * unchanged. `values` has the values of all variables.
 */
export function nameInFamily(name: string, values: ReadonlyMap<string, string>, usual: SqlKind): string {
  const [, family, part] = /^(\w+?)_(HOST|PORT|USER(?:NAME)?|PASS(?:WORD)?|DB|DATABASE|DBNAME|NAME)$/.exec(name) ?? [];
  const has = (...parts: readonly string[]): boolean => parts.some((one) => values.has(`${family}_${one}`));
  if (family === undefined || !has("HOST") || SQL_NAME.test(family) || OTHER_STORE.test(family)) return name;
  const port = values.get(`${family}_PORT`) ?? "";
  const isSql = port === "" && usual !== "sqlite" && has("DB", "DATABASE", "DBNAME") && has("USER", "USERNAME");
  const store = isSql ? usual : storeOnPort(port);
  return store === undefined ? name : `${store.toUpperCase()}_${part}`;
}

export function storeOnPort(port: string): "postgres" | "mysql" | "redis" | undefined {
  return USUAL_PORTS.find(([, pattern]) => pattern.test(port))?.[0];
}

/** The run's database URL in the same format as the project's value, because the project's driver reads that format. */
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

/** The project's kind of SQL database. An address among `values` decides first, and then the drivers. */
export function usualKind(values: readonly string[], { libraries }: Drivers): SqlKind {
  const named = values.find((value) => DRIVER_NAME.test(value)) ?? "";
  return values.map(kindIn).find(Boolean) ?? sqlKindOf(libraries) ?? sqlKindOf(named) ?? "postgres";
}
