/** PostgreSQL as a service of a compose file: the official image, images that are built on it, and Bitnami's. */
import { type ComposeStore, databaseOf, loginIn, optionIn } from "../../compose/compose-store.ts";
import { databaseControls } from "./database-faults.ts";
import { PostgresSession } from "./session.ts";
import { argumentsFor } from "./settings.ts";

/**
 * The same settings as for Idemproof's own server. The service's settings come later in the command, so they take
 * precedence.
 */
const SETTINGS = { max_connections: 200, fsync: "off", deadlock_timeout: "100ms", wal_level: "logical" };
/**
 * A password for Bitnami's superuser, which cannot log in without one. It can be fixed, because only Idemproof can
 * reach the server.
 */
const BITNAMI_PASSWORD = "idemproof";

export const postgresService: ComposeStore = {
  images: /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|paradedb|pgautoupgrade)$/,
  program: /(^|\bexec |entrypoint\.sh |\/bin\/)postgres( -|$)|postgresql\/run\.sh/,
  schemes: /^(postgres(ql)?|postgis)$/,
  defaultPort: 5432,
  portOf: (service) => optionIn(service, "-p|-*port") ?? service.env["PGPORT"] ?? service.env["POSTGRESQL_PORT_NUMBER"],

  adapt({ command: [first = "", ...rest], env }, { isBench, showsChanges }) {
    // For a benchmark, keep the user's database settings, and add only `wal_level` if changes are tracked.
    const settings = argumentsFor(isBench ? { ...(showsChanges && { wal_level: SETTINGS.wal_level }) } : SETTINGS);
    if (first === "postgres") return { command: [first, ...settings, ...rest] };
    if (first.startsWith("-")) return { command: [...settings, first, ...rest] };
    if (env["BITNAMI_APP_NAME"] === undefined) return {};
    const hasPassword = Object.keys(env).some((name) => /^POSTGRES(QL)?_POSTGRES_PASSWORD/.test(name));
    const password = hasPassword ? {} : { POSTGRESQL_POSTGRES_PASSWORD: BITNAMI_PASSWORD };
    return { environment: { POSTGRESQL_WAL_LEVEL: "logical", ...password } };
  },

  async logins(service) {
    const value = (...names: string[]) =>
      names.flatMap((name) => [service.env[`POSTGRES_${name}`], service.env[`POSTGRESQL_${name}`]]).find(Boolean);
    const user = value("USER", "USERNAME") ?? "postgres";
    const path = databaseOf(service, value("DB", "DATABASE")) ?? user;
    const superuser = { user: "postgres", password: value("POSTGRES_PASSWORD") ?? BITNAMI_PASSWORD };
    return [
      ...(service.env["BITNAMI_APP_NAME"] === undefined ? [] : [superuser]),
      { user, password: value("PASSWORD") ?? "" },
      ...service.clientUrls.map(loginIn),
    ].map((login) => ({ ...login, path }));
  },

  async check(url) {
    await using session = await PostgresSession.open(maintenanceUrl(url));
    await session.query("select 1");
  },

  async controls(url, container) {
    if (await enableChangeStream(maintenanceUrl(url))) await container.restart("SIGINT");
    return { controls: databaseControls({ url, mayBeKilled: true }, container.kill) };
  },
};

/**
 * Returns the URL of the `postgres` database, because the application's database may not exist before its migration.
 */
function maintenanceUrl(url: string): string {
  return new URL("/postgres?sslmode=disable", url).href;
}

/**
 * Sets `wal_level` by SQL, for a server whose command cannot take settings. Resolves to whether the server needs a
 * restart.
 */
async function enableChangeStream(url: string): Promise<boolean> {
  await using session = await PostgresSession.open(url);
  const { rows } = await session.query(
    `select from pg_settings where name = 'wal_level' and setting <> 'logical' and source <> 'command line'
       and current_setting('is_superuser') = 'on'`,
  );
  if (rows.length > 0) await session.query("alter system set wal_level = logical");
  return rows.length > 0;
}
