/** Decides which folders of an environment are restored, with their SQLite files, and which are only watched. */
import { dirname, join, relative, sep } from "node:path";
import type { RestorableStore } from "../../model/run/store-state.ts";
import { FILE_TABLE, isListed } from "../../model/run/writes.ts";
import { realOf } from "../machine/files.ts";
import type { RunningTarget } from "../running-target.ts";
import type { OpenLog } from "./changes/change-log.ts";
import { DataFiles, isCache, mayBeData } from "./files/data-files.ts";
import { statOf } from "./files/folder-watch.ts";
import { patternOf } from "./files/path-pattern.ts";
import { RestorableFolder } from "./files/restorable.ts";
import { namedStore } from "./named-store.ts";
import { foundDatabases } from "./sqlite/found-databases.ts";

export interface FolderStore {
  readonly store: RestorableStore;
  /** Messages about the files that the service has changed but that cannot be restored. */
  unrestored(): readonly string[];
  /** Sentences about what is restored but not compared. */
  uncompared?(): readonly string[];
  /** The paths of its SQLite databases. */
  sqliteFiles?(): Promise<readonly string[]>;
  /** A way to log the changes of each SQLite database that the service has written. */
  changeLogs?(): readonly OpenLog[];
}

interface Options {
  /** The patterns from `tables.ignore` in the target file. */
  readonly ignored: readonly string[];
  /** The store that first used each table name. `namedStore` uses it to keep the names unique. */
  readonly owners: Map<string, string>;
  readonly signal: AbortSignal;
  /** Whether a database may track its writes with triggers. See `Store.restorable`. */
  readonly logsWrites: boolean;
}

const NO_DATA_VOLUME = /\/\.?(node_modules|vendor|venv|bundle|next|logs?|caches?)(\/|$)/;
const NO_STORE: RestorableStore = {
  read: async () => ({ tables: new Map(), counters: new Map() }),
  write: async () => undefined,
  [Symbol.asyncDispose]: async () => undefined,
};

type Places = Pick<RunningTarget, "folder" | "names" | "otherServers">;

export function folderStores({ folder, names, otherServers }: Places, options: Options): readonly FolderStore[] {
  const scratch = names["scratch"] && realOf(names["scratch"]);
  // Skip `mongodb`, where the MongoDB server that `init` proposes keeps its files.
  const hasMongo = otherServers?.some((server) => server.startsWith("MongoDB"));
  const inScratch = scratch
    ? ownFolder("scratch", new DataFiles(scratch, hasMongo ? [join(scratch, "mongodb")] : []), scratch, options)
    : [];
  if (folder === undefined) return inScratch;
  const { copy } = folder;
  const [original, logs] = [copy?.original ?? realOf(folder.path), realOf(folder.logs)];
  const reports = `${original}${sep}`.startsWith(`${dirname(logs)}${sep}`) ? logs : dirname(logs);
  const copiedReports = join(folder.path, relative(original, reports));
  const skipped = [reports, copiedReports, realOf("/dev/stdout"), realOf("/dev/stderr"), scratch ?? ""];
  return [
    ...inScratch,
    ...(copy
      ? ownFolder("project", new DataFiles(copy.root, skipped, folder.path, copy.madeMs), scratch, options)
      : []),
    ...(copy?.writesOriginal === false ? [] : [usersFolder(new DataFiles(original, skipped), options)]),
  ];
}

/** The file stores of a compose stack. */
export async function containerStores(
  { containerFiles }: Pick<RunningTarget, "containerFiles">,
  options: Options,
): Promise<readonly FolderStore[]> {
  if (containerFiles === undefined) return [];
  const volumes = (await containerFiles.volumes()).filter(({ target }) => !NO_DATA_VOLUME.test(target));
  const written = () => new Set([...containerFiles.written].filter(mayBeData));
  const reason =
    "it is inside a container: start the service with `start.command`, or keep the file in a volume and run Idemproof as root on the machine of the engine";
  return [
    ...volumes.flatMap(({ source, target }) => ownFolder(target, new DataFiles(source, []), undefined, options)),
    { store: NO_STORE, unrestored: () => sentencesOn(written(), reason, options) },
  ];
}

function ownFolder(name: string, watch: DataFiles, scratch: string | undefined, options: Options): FolderStore[] {
  const { owners } = options;
  const files = new RestorableFolder(watch);
  const found = async () =>
    (await files.databases()).map((path) => ({ id: path, name: `${name}/${watch.nameOf(path)}` }));
  const tooLarge = "it is too large to keep in memory: use a smaller file";
  return [
    {
      store: namedStore(name, files, owners),
      unrestored: () => sentencesOn(files.lost, tooLarge, options),
      uncompared: () =>
        [...files.segments.found].map(
          (folder) =>
            `the binary files in ${join(name, folder)} are restored but not compared, because each write replaces them, as in a search index`,
        ),
    },
    { ...foundDatabases(found, { ...options, scratch }), sqliteFiles: () => files.databases() },
  ];
}

/** Only watches the user's own folder, to report writes to it. It is never read into a checkpoint or restored. */
function usersFolder(watch: DataFiles, options: Options): FolderStore {
  const [written, first] = [new Set<string>(), new Set(watch.first)];
  const read: RestorableStore["read"] = async () => {
    for (const path of await watch.changedUntilNow())
      if (first.has(path) || statOf(path)?.isFile()) written.add(watch.nameOf(path).replace(/-wal$/, ""));
    return NO_STORE.read();
  };
  const reason =
    "it is in your own folder: let the service write it below ${scratch}, or in the sandbox's copy of the project";
  return {
    store: { ...NO_STORE, read, [Symbol.asyncDispose]: async () => watch[Symbol.dispose]() },
    unrestored: () => sentencesOn(written, reason, options),
  };
}

function sentencesOn(names: ReadonlySet<string>, reason: string, { ignored }: Options): readonly string[] {
  const tables = new Set([...names].filter((name) => !isCache(name)).map((name) => `${FILE_TABLE}${patternOf(name)}`));
  return [...tables]
    .filter((table) => !isListed(ignored, { table }))
    .map((table) => `${table} is not restored, because ${reason}, or list it in tables.ignore`);
}
