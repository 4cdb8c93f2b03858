/** The code with which a script runs its queries through the database's usual client. Other scripts start no program. */

/** The prefix keeps a script from reading whatever database `DATABASE_URL` names in the user's shell. */
export const DATABASE = "TEST_DATABASE";

/** A password goes into the client's environment, because other users can see its arguments. */
export const COUNT = String.raw`import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
function clientFor(database, sql) {
  const [, scheme, rest] = /^(postgres|mysql|mariadb)[\w+]*(:\/\/.*)/s.exec(database) ?? [];
  const path = database.replace(/^(sqlite\w*|file):(\/\/(?=\/))?/, "");
  if (!scheme) return ["sqlite3", ["-readonly", "-batch", "-list", "-noheader", "-cmd", ".timeout 5000", resolve(path), sql]];
  const url = new URL(scheme + rest);
  const [user, password, name] = [url.username, url.password, url.pathname.slice(1)].map(decodeURIComponent);
  url.password = "";
  if (scheme === "postgres") return ["psql", ["-XAtqw", "--dbname=" + url, "-c", sql], password && { PGPASSWORD: password }];
  const address = ["--protocol=tcp", "--host=" + url.hostname, "--port=" + (url.port || 3306), "--user=" + user, "--database=" + name];
  return ["mysql", [...address, "-NB", "-e", "set sql_mode = 'ANSI_QUOTES'; " + sql], password && { MYSQL_PWD: password }];
}
function count() {
  const [client, words, env] = clientFor(process.env.${DATABASE}, "select (" + plan.queries.join("), (") + ")");
  const { error, status, stdout, stderr } = spawnSync(client, words, { env: { ...process.env, ...env }, encoding: "utf8", timeout: 30000 });
  if (error) throw new Error(client + (error.code === "ENOENT" ? " is not installed" : " did not end"));
  const numbers = stdout.trim().split(/[|\t]/).map(parseFloat);
  if (status !== 0 || numbers.length !== plan.queries.length || numbers.some(Number.isNaN))
    throw new Error(client + " could not query ${DATABASE}: " + (/.*error.*/i.exec(stderr)?.[0] ?? stderr));
  return numbers;
}`;
