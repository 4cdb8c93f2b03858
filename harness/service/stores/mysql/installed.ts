/** A server that the run starts itself: MariaDB or MySQL of this machine, with its data in a temporary directory. */
import { delimiter, join } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { unlessAborted } from "../../abort.ts";
import { ClusterTemplate } from "../../databases/cluster-template.ts";
import { outputOf } from "../../machine/program.ts";
import { type KeptProcess, lastLines, ownEnvironment, type Reaper } from "../../process/reaper.ts";
import type { ServerOptions } from "../../server.ts";
import { CHARACTER_SET } from "./included.ts";
import { BINARY_LOG } from "./log-settings.ts";

/**
 * The folders to search for the server. They include `sbin`, where Debian installs it and which is not on ordinary
 * users' PATH.
 */
function foldersToSearch(): readonly string[] {
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return ["", ...folders.filter((folder) => folder.endsWith("/bin")).map((folder) => `${folder.slice(0, -3)}sbin/`)];
}

/**
 * The size of the redo log. The server checks it at each start, so both the initialisation and the start must set it.
 */
const LOG_SIZE = "8M";
const SETTINGS = [
  "--bind-address=127.0.0.1",
  CHARACTER_SET,
  // Write the log at each commit. With the value 0, a killed server would lose acknowledged commits.
  "--innodb-flush-log-at-trx-commit=2",
  "--innodb-buffer-pool-size=32M",
  // Enough for 16 replicas with a pool each.
  "--max-connections=200",
];

interface Flavour {
  readonly file: string;
  initialise(data: string): { readonly file: string; readonly args: readonly string[] };
  readonly settings: readonly string[];
}

const MARIADB: Flavour = {
  file: "mariadbd",
  initialise: (data) => ({
    file: "mariadb-install-db",
    args: [
      ...["--no-defaults", `--datadir=${data}`, "--auth-root-authentication-method=normal", "--skip-test-db"],
      `--innodb-log-file-size=${LOG_SIZE}`,
    ],
  }),
  settings: [`--innodb-log-file-size=${LOG_SIZE}`],
};
const MYSQL: Flavour = {
  file: "mysqld",
  initialise: (data) => ({
    file: "mysqld",
    args: ["--no-defaults", "--initialize-insecure", `--datadir=${data}`, `--innodb-redo-log-capacity=${LOG_SIZE}`],
  }),
  settings: [`--innodb-redo-log-capacity=${LOG_SIZE}`, "--mysqlx=OFF", "--performance-schema=OFF"],
};

interface InstalledServer {
  readonly data: string;
  readonly madeFrom: readonly unknown[];
  run(port: number): Promise<KeptProcess>;
}

/** Returns null if neither MariaDB nor MySQL is installed. */
export async function installedServer(
  reaper: Reaper,
  log: string,
  { secrets, signal, showsChanges, isBench }: ServerOptions & { readonly isBench?: boolean },
): Promise<InstalledServer | null> {
  const found = await findServer();
  if (found === null) return null;
  const { flavour, folder, version } = found;
  const directory = await reaper.makeDirectory("idemproof-mysql-");
  const data = join(directory, "data");
  const asRoot = process.getuid?.() === 0 ? ["--user=root"] : [];
  // Use a private temporary folder, because a starting server deletes all temporary tables there, even those of another
  // server.
  const env = { ...ownEnvironment(), TMPDIR: directory };
  const run = (file: string, args: readonly string[]): Promise<KeptProcess> =>
    reaper.start({ file, args, env, directory, log, secrets, stopSignal: "SIGKILL" });
  const initialise = async (): Promise<void> => {
    const { file, args } = flavour.initialise(data);
    const { exited } = await run(file === flavour.file ? `${folder}${file}` : file, [...args, ...asRoot]);
    const { code } = await unlessAborted(signal, exited);
    if (code === 0) return;
    throw new Failure("not-ready", `MySQL could not be initialised; its last lines:\n${await lastLines(log)}`);
  };
  const madeFrom = [version, flavour.initialise("")];
  const tar = (args: readonly string[]) => run("tar", args);
  await unlessAborted(signal, new ClusterTemplate().fill({ reaper, data, madeFrom, initialise, tar }));
  // The length of a socket path is limited, so the path is relative to the data directory.
  const settings = [...SETTINGS, ...flavour.settings, ...asRoot, `--datadir=${data}`, "--socket=socket"];
  settings.push(...(showsChanges ? BINARY_LOG : ["--skip-log-bin"]));
  // For a benchmark, flush each commit to disk, so that the measurement includes that cost.
  if (isBench) settings.push("--innodb-flush-log-at-trx-commit=1");
  return {
    data,
    // The character set is part of the cache key, because a table keeps the one that it was created with.
    madeFrom: [...madeFrom, CHARACTER_SET],
    run: (port) => run(`${folder}${flavour.file}`, ["--no-defaults", ...settings, `--port=${port}`]),
  };
}

async function findServer(): Promise<{
  readonly flavour: Flavour;
  readonly folder: string;
  readonly version: string;
} | null> {
  for (const flavour of [MARIADB, MYSQL]) {
    for (const folder of foldersToSearch()) {
      const version = await outputOf(`${folder}${flavour.file}`, ["--no-defaults", "--version"]);
      if (version !== null) return { flavour, folder, version };
    }
  }
  return null;
}
