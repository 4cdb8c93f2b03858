/**
 * The temporary role under which a suite runs on the server of `--database`. It owns only the databases of the run, so
 * PostgreSQL itself refuses a change to any other. drop-database-process.ts removes the role and its databases.
 */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from "node:crypto";
import { openServerSession, suiteRoleOf, withDatabase } from "../../../../service/stores/postgres/server-session.ts";
import { PostgresSession } from "../../../../service/stores/postgres/session.ts";
import { membershipsFor, ownershipFor, superuserProcedureFor, withSuperuserCalls } from "./role-statements.ts";

const SCRAM_ITERATIONS = 4096;
/** The role has the user's password. That login must end even if this machine dies before it drops the role. */
const LIFETIME = "1 day";
const RIGHTS = `select rolsuper as "isSuperuser", current_setting('server_version_num')::int >= 150000 as "grantsSettings",
  to_json(now() + interval '${LIFETIME}') as expiry from pg_roles where rolname = current_user`;
const OWNED = "select datname as name from pg_database where datdba = $1::regrole";

export class SuiteRole {
  readonly name: string;
  readonly #server: string;
  readonly #isOfSuperuser: boolean;

  /** Gives the database `main` and its objects to a new role. Throws if the server refuses the role or its login. */
  static async create(server: string, main: string): Promise<SuiteRole> {
    const [name, url] = [suiteRoleOf(main), new URL(withDatabase(server, main))];
    await using admin = await PostgresSession.open(url.href);
    const [rights] = (await admin.query<{ isSuperuser: boolean; grantsSettings: boolean; expiry: string }>(RIGHTS))
      .rows;
    const { isSuperuser = false, grantsSettings = false, expiry } = rights ?? {};
    // The suite logs in with the password of the URL, and the tap replaces only the user.
    const password = decodeURIComponent(url.password) || url.searchParams.get("password") || process.env["PGPASSWORD"];
    const more = isSuperuser ? "bypassrls" : `; grant ${name} to current_user`;
    await admin.query(
      `create role ${name} login createdb valid until '${expiry}' password ${password ? `'${verifierOf(password)}'` : "null"} ${more}`,
    );
    url.username = name;
    url.searchParams.delete("user");
    await using login = await PostgresSession.open(url.href);
    const [session] = (await login.query<{ name: string }>("select session_user as name")).rows;
    if (session?.name !== name) throw new Error(`a pooler turns its login into that of ${session?.name}`);
    await admin.query(`alter database ${main} owner to ${name}; ${ownershipFor(name)}; ${membershipsFor(name)}`);
    // Many suites switch off foreign keys with this setting while they empty their tables.
    if (isSuperuser && grantsSettings) await admin.query(`grant set on parameter session_replication_role to ${name}`);
    return new SuiteRole(name, server, isSuperuser);
  }

  private constructor(name: string, server: string, isOfSuperuser: boolean) {
    this.name = name;
    this.#server = server;
    this.#isOfSuperuser = isOfSuperuser;
  }

  /** The databases that the role owns, including those that the suite has created. */
  async databases(): Promise<readonly string[]> {
    await using admin = await openServerSession(this.#server, {});
    return (await admin.query<{ name: string }>(OWNED, [this.name])).rows.map(({ name }) => name);
  }

  /** Call it before the suite connects to one of the role's databases. */
  async prepare(database: string): Promise<void> {
    if (!this.#isOfSuperuser) return;
    await using admin = await PostgresSession.open(withDatabase(this.#server, database));
    await admin.query(`${ownershipFor(this.name)}; ${superuserProcedureFor(this.name)}`);
  }

  rewritten(sql: string): string {
    return this.#isOfSuperuser ? withSuperuserCalls(sql) : sql;
  }
}

/** The stored form of a password (RFC 5803). The server may log the statement, so it must not hold the password. */
function verifierOf(password: string): string {
  const salt = randomBytes(16);
  const salted = pbkdf2Sync(password.normalize("NFKC"), salt, SCRAM_ITERATIONS, 32, "sha256");
  const keyOf = (side: string) => createHmac("sha256", salted).update(`${side} Key`).digest();
  const stored = createHash("sha256").update(keyOf("Client")).digest("base64");
  return `SCRAM-SHA-256$${SCRAM_ITERATIONS}:${salt.toString("base64")}$${stored}:${keyOf("Server").toString("base64")}`;
}
