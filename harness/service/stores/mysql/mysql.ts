/**
 * Provides MySQL or MariaDB to a target: an existing server given by URL, a locally installed server, or a container.
 */
import { join } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { hasImage, startDockerRun } from "../../containers/docker-run.ts";
import { givenUrl } from "../../databases/given-server.ts";
import { folderSnapshots } from "../../databases/snapshots.ts";
import { type KeptProcess, ownEnvironment, type Reaper } from "../../process/reaper.ts";
import { startRestartable } from "../../restartable.ts";
import type { RunningServer, ServerOptions } from "../../server.ts";
import { databaseOnServer } from "./existing-server.ts";
import { CHARACTER_SET, DATABASE, SERVICE_LOGIN } from "./included.ts";
import { installedServer } from "./installed.ts";
import { BINARY_LOG } from "./log-settings.ts";
import { MysqlSession } from "./session.ts";

/** The startup timeout. A container needs several seconds to initialise its data. */
const READY_MS = 60_000;
const IMAGE = "mariadb:11";
const VARIABLE = "IDEMPROOF_MYSQL_URL";

/** `logs` is the folder for the server's log. */
export async function startMysql(reaper: Reaper, logs: string, options: ServerOptions): Promise<RunningServer> {
  const url = await givenUrl({ variable: VARIABLE, title: "MySQL", protocols: ["mysql"], port: 3306 });
  if (url !== null)
    return { url: await databaseOnServer(url, reaper, logs, options), isShared: true, ended: () => null };
  const log = join(logs, "mysql.log");
  const installed = await installedServer(reaper, log, options);
  const { port, restart, whileStopped, ended } = await startRestartable({
    name: "MySQL",
    start: installed?.run ?? (await containerStarter(reaper, logs, options)),
    check: (port) => createDatabase(port, options.signal),
    readyMs: READY_MS,
    signal: options.signal,
  });
  const snapshots =
    installed && folderSnapshots(reaper, { ...installed, log, whileStopped: (work) => whileStopped("SIGTERM", work) });
  return {
    url: options.hasHalfLogin ? `mysql://root@127.0.0.1:${port}/${DATABASE}` : urlAt(port),
    ended,
    store: { restart },
    ...(snapshots && { snapshots }),
  };
}

type Run = (port: number) => Promise<KeptProcess>;

async function containerStarter(reaper: Reaper, logs: string, { secrets, showsChanges }: ServerOptions): Promise<Run> {
  if (!(await hasImage(IMAGE))) {
    throw new Failure(
      "unavailable",
      `the service needs MySQL, and none was found: give its URL in ${VARIABLE}, install a server (Debian: apt-get install mariadb-server), or pull the image ${IMAGE} for a running Docker engine`,
    );
  }
  const settings = [CHARACTER_SET, ...(showsChanges ? BINARY_LOG : [])];
  return (port) => {
    const args = ["--publish", `127.0.0.1:${port}:3306`, "--env", "MARIADB_ALLOW_EMPTY_ROOT_PASSWORD=1", IMAGE];
    return startDockerRun(reaper, { server: "mysql", env: ownEnvironment(), logs, secrets }, [...args, ...settings]);
  };
}

async function createDatabase(port: number, signal: AbortSignal): Promise<void> {
  await using session = await MysqlSession.open(`mysql://root@127.0.0.1:${port}`, { signal });
  await session.query(`create database if not exists ${DATABASE}`);
  const { user, password } = SERVICE_LOGIN;
  await session.query(`create user if not exists ${user}@'%' identified by '${password}'`);
  await session.query(`grant all on *.* to ${user}@'%' with grant option`);
  // Log in once as the service's user. After each start, MySQL 8 accepts a password without TLS only after one full
  // login.
  await (await MysqlSession.open(urlAt(port), { signal }))[Symbol.asyncDispose]();
}

function urlAt(port: number): string {
  return `mysql://${SERVICE_LOGIN.user}:${SERVICE_LOGIN.password}@127.0.0.1:${port}/${DATABASE}`;
}
