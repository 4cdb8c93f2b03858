/** Reads the log of a command that failed to start, and names the likely fix. Each pattern is a real error message. */
import type { LikelyFix } from "../../core/fail.ts";
import { isPortTaken } from "../network/port.ts";
import { logText } from "../process/log-excerpt.ts";

const PARTS = "${postgres.user}:${postgres.password}@${postgres.host}:${postgres.port}/${postgres.database}";
const ADDRESS = "${postgres.host}:${postgres.port}/${postgres.database}";
const MYSQL_PARTS = PARTS.replaceAll("postgres", "mysql");

/** How much of the end of a log is searched. It is more than the longest stack trace. */
const LOG_CHARACTERS_MAX = 65_536;

type Rule = readonly [pattern: RegExp, fix: (name: string) => string | LikelyFix];

/** Known errors and their fixes. The first match wins, and its first non-empty capture group is passed as `name`. */
const RULES: readonly Rule[] = [
  [
    /The "no new privileges" flag is set/,
    () => "sudo does not work in the sandbox. Run that step before Idemproof, or set start.sandbox: false",
  ],
  [
    /connect EPERM (\S+)|(\S+:\d+): connect: operation not permitted/,
    (name) =>
      `the sandbox of macOS seems to block ${name}. Let the service take that address from a variable in start.env, or add it to start.sandbox.allow`,
  ],
  [
    /Can't load plugin: sqlalchemy\.dialects:postgres\b/,
    () =>
      addressFix(
        "SQLAlchemy refuses the scheme postgres://. Write",
        `postgresql+psycopg://${PARTS}`,
        ", with the name of your driver",
      ),
  ],
  [
    /The asyncio extension requires an async driver/,
    () => addressFix("name the async driver in the URL:", `postgresql+asyncpg://${PARTS}`),
  ],
  [
    /sqlalchemy[\s\S]*No module named 'psycopg2'/,
    () =>
      addressFix(
        "the URL's scheme chooses the driver psycopg2. Install it, or name yours:",
        `postgresql+psycopg://${PARTS}`,
      ),
  ],
  [
    /sqlalchemy[\s\S]*No module named 'MySQLdb'/,
    () =>
      addressFix(
        "the URL's scheme chooses the driver MySQLdb. Install it, or name yours:",
        `mysql+pymysql://${MYSQL_PARTS}`,
      ),
  ],
  [
    /URL must start with .?jdbc|claims to not accept jdbcUrl|No suitable driver found for (?!jdbc)/,
    () =>
      addressFix(
        "JDBC needs its own form of the URL:",
        `jdbc:postgresql://${ADDRESS}`,
        ", with ${postgres.user} and ${postgres.password} in separate variables",
      ),
  ],
  [
    /Format of the initialization string does not conform|Couldn't set postgres(?:ql)?:/,
    () =>
      addressFix(
        "Npgsql takes no URL. Write",
        "Host=${postgres.host};Port=${postgres.port};Database=${postgres.database};Username=${postgres.user};Password=${postgres.password}",
      ),
  ],
  [
    /default addr for network .* unknown/,
    () =>
      addressFix(
        "the MySQL driver of Go takes no URL. Write",
        "${mysql.user}:${mysql.password}@tcp(${mysql.host}:${mysql.port})/${mysql.database}",
      ),
  ],
  [
    /Access denied for user \\?'(?:root|idemproof)\\?'/,
    () => "give the service both ${mysql.user} and ${mysql.password}. The user root has no password",
  ],
  [
    /SSL is not enabled on the server|server does not support SSL/,
    () =>
      addressFix(
        "only the included PostgreSQL has TLS. Switch it off in the service, or write",
        `postgres://${PARTS}?sslmode=disable`,
      ),
  ],
  [
    /unable to verify the first certificate|root certificate file \S+ does not exist|(?:pq|postgres).*x509: certificate signed by unknown/,
    () => ({
      text: "if this is the test database: its certificate is from a test authority. Add PGSSLMODE: verify-full to start.env, and the service gets that authority in PGSSLROOTCERT and NODE_EXTRA_CA_CERTS. Code that names its own authority must not verify here",
      variable: { name: "PGSSLMODE", value: "verify-full" },
    }),
  ],
  [
    /extension \\?"([\w-]+)\\?" is not available|could not open extension control file \S*\/([\w-]+)\.control/,
    (name) =>
      ofAnyStart(
        `this PostgreSQL lacks the extension ${name}. Give --database the URL of a server that has it, or use --database container with an image in IDEMPROOF_POSTGRES_IMAGE`,
      ),
  ],
  [
    /pg_(?:type_typname_nsp|class_relname_nsp|namespace_nspname)_index|relation "[^"]+" already exists/,
    () =>
      "two replicas tried to create the same table. Create the tables in start.migrate, which runs once before the replicas start",
  ],
  [
    // Exclude PostgreSQL's notice about a skipped `drop … if exists`, which Hibernate sends at each start.
    /relation \\?"([\w.]+)\\?" does not exist(?!, skipping)|Table '([\w.]+)' doesn't exist|no such table: ([\w.]+)/,
    (name) =>
      ofAnyStart(`the database of a run is empty, and lacks the table ${name}. Create the schema in start.migrate`),
  ],
  [
    /ECONNREFUSED \S+:5432\b|(?:port |:)5432\b.{0,40}(?:onnection refused|refused)|Can't reach database server at \S+5432\b/,
    () =>
      'the service connects to its usual database. Give it the test database in start.env, such as DATABASE_URL: "${postgres}"',
  ],
  [
    /ECONNREFUSED \S+:6379\b|:6379\b.{0,40}onnection refused/,
    () => 'the service connects to its usual Redis. Give it the test Redis in start.env, such as REDIS_URL: "${redis}"',
  ],
  [
    /KeyError: '([A-Z][A-Z\d_]+)'|[Ee]nvironment variable not found: (\w+)|Could not resolve placeholder '([A-Z][A-Z\d_]+)'|Set the (\w+) environment variable/,
    (name) => ofAnyStart(`the service needs the variable ${name}. Add it to start.env`),
  ],
  [
    /sh: (?:(?:line )?\d+: )?(?:exec: )?([\w./-]+): (?:command )?not found/,
    (name) =>
      ofAnyStart(`the shell does not find ${name}. Install it, or write its path from the folder of the target file`),
  ],
  [
    /Cannot find (?:module|package) '([@\w][\w@./-]*)'|ModuleNotFoundError: No module named '([\w.]+)'/,
    (name) =>
      ofAnyStart(`${name} is not installed for this command. Install the dependencies first, or in start.install`),
  ],
];

const OTHER_SERVER = /debugger|pprof|metric|prometheus|grpc/i;
const PORT = /(?:\bports?\W{1,5}|(?:[a-z\]*]|\.\d{1,3}|::| ):|'[\d.]+', )(\d{2,5})\b(?![:.]\d)/gi;

/**
 * `ports` are the ports that the command was given; omit them if it need not listen. Returns null if no known error is
 * in the log.
 */
export function likelyFix(log: string, ports?: readonly string[]): LikelyFix | null {
  const port = ports && takenPortIn(log, ports);
  if (port) return { text: portFix(`tried to listen on the fixed port ${port}`) };
  for (const [pattern, fix] of RULES) {
    const match = pattern.exec(log);
    if (match === null) continue;
    const found = fix(match.slice(1).find(Boolean) ?? "");
    return typeof found === "string" ? { text: found } : found;
  }
  if (ports === undefined || ports.some((one) => log.includes(one))) return null;
  // Give general advice, because some servers do not log which port was in use.
  return isPortTaken(log) ? { text: portFix("seems to listen on a fixed port") } : null;
}

function ofAnyStart(text: string): LikelyFix {
  return { text, failsAnyStart: true };
}

function addressFix(before: string, address: string, after = ""): LikelyFix {
  return { ...ofAnyStart(`${before} "${address}"${after}`), address };
}

/** The port that the log reports as already in use, ignoring those in `ports`. */
export function takenPortIn(log: string, ports: readonly string[] = []): string | undefined {
  const lines = log.split("\n").filter(isPortTaken);
  const named = lines.flatMap((line) => [...line.matchAll(PORT)].map(([, port = ""]) => port));
  return named.findLast((port) => !ports.includes(port));
}

/** Whether the log mentions this port only for a secondary server, such as a debugger or metrics. */
export function isOfOtherServer(log: string, port: number): boolean {
  const lines = log.split("\n").filter((line) => line.includes(String(port)));
  return lines.length > 0 && lines.every((line) => OTHER_SERVER.test(line));
}

export function portFix(found: string): string {
  return `the service ${found}. Each replica must listen on its own \${port}: pass that in the flag or the variable that the service reads`;
}

export async function endOfLog(path: string): Promise<string> {
  return (await logText(path)).slice(-LOG_CHARACTERS_MAX);
}

/** Formats a fix as the last line of an error message. Returns "" without a fix. */
export function fixLine(fix: string | null | undefined): string {
  return fix ? `\nlikely fix: ${fix}` : "";
}
