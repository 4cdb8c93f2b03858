/** MySQL or MariaDB as a service of a compose file. */
import { type ComposeStore, databaseOf, loginIn, optionIn } from "../../compose/compose-store.ts";
import { BINARY_LOG } from "./log-settings.ts";
import { MysqlSession } from "./session.ts";

/** Replaces a random root password. A fixed password is safe, because only Idemproof can reach the server. */
const ROOT_PASSWORD = "idemproof";

export const mysqlService: ComposeStore = {
  images: /^(mysql(-server)?|mariadb|percona(-server)?)$/,
  program: /(^|[ /])(mysqld|mariadbd)(_safe)?( |$)|(mysql|mariadb)\/run\.sh/,
  schemes: /^(mysql2?|mariadb)$/,
  defaultPort: 3306,
  portOf: (service) => optionIn(service, "--port|-P") ?? service.env["MYSQL_TCP_PORT"],

  // Enables the root login, because only root can see which session waits for a lock.
  adapt({ command, env }, { isBench, showsChanges }) {
    const random = Object.keys(env).filter((name) => name.endsWith("_RANDOM_ROOT_PASSWORD") && env[name]);
    const known = random.flatMap((name) => [
      [name, ""],
      [name.replace("_RANDOM", ""), ROOT_PASSWORD],
    ]);
    const environment = { MYSQL_ROOT_HOST: "%", ...Object.fromEntries(known) };
    // Insert our options before the user's, so that the user's win. Options such as `--defaults-file` must stay first.
    const at = command.findLastIndex((word) => /^(mysqld|mariadbd|--(no-)?defaults.*)$/.test(word)) + 1;
    const takesSettings = /^(mysqld$|mariadbd$|-)/.test(command[0] ?? "");
    return {
      environment,
      ...(takesSettings && (!isBench || showsChanges) && { command: command.toSpliced(at, 0, ...BINARY_LOG) }),
    };
  },

  async logins(service) {
    const value = (name: string) => service.env[`MARIADB_${name}`] || service.env[`MYSQL_${name}`];
    const path = databaseOf(service, value("DATABASE")) ?? "";
    return [
      { user: "root", password: value("RANDOM_ROOT_PASSWORD") ? ROOT_PASSWORD : (value("ROOT_PASSWORD") ?? "") },
      { user: value("USER") ?? "root", password: value("PASSWORD") ?? "" },
      ...service.clientUrls.map(loginIn),
    ].map((login) => ({ ...login, path }));
  },

  // Connect without a database, because the application's database may not exist before its migration.
  check: async (url) => (await MysqlSession.open(new URL("/", url).href))[Symbol.asyncDispose](),
  controls: async (_, container) => ({ store: { restart: () => container.restart("SIGKILL") } }),
};
