/** Opens a change log for each database of an environment, and names the stores that have none. */

import { settleAll } from "../../../core/settle-all.ts";
import { unwatchedStoreText } from "../../../model/run/watch-gaps.ts";
import { isFile, type WatchGaps } from "../../../model/run/writes.ts";
import type { Target, TargetFile } from "../../../model/target/target.ts";
import { probeDirectory, type RunningTarget } from "../../../service/running-target.ts";
import type { ChangeLog } from "../../../service/stores/changes/change-log.ts";
import { openFileLog, sqliteLogs, storeAt } from "../../../service/stores/list.ts";
import { requestWords } from "../../../service/stores/request-words.ts";

const NO_STORE =
  "the service wrote no file and has no database of this run: it keeps its data in its own memory, or in a store that is not watched";

export interface Logs {
  /** Empty if any required database has no log. Effects written to that database would otherwise look lost. */
  readonly logs: readonly ChangeLog[];
  /** For each required database without a change log, the reason why it has none. */
  readonly missing: readonly string[];
  /** Returns sentences for the report that describe the other unwatched stores and tables. */
  omitted(): readonly string[];
  gaps(): WatchGaps;
}

/** The parts of a `Stage` that watching needs. Except for `signal`, they can be passed to another thread. */
export interface Watched {
  readonly target: Pick<Target, "directory" | "rows"> & {
    readonly file: Pick<TargetFile, "tables" | "effects" | "totals" | "operations" | "callers">;
  };
  readonly running: Pick<RunningTarget, "databases" | "names" | "unknownStores" | "otherServers" | "folder"> & {
    readonly broker: object | null;
  };
  readonly signal: AbortSignal;
}

/**
 * Adds every log to `opened`, even if another one fails. With `wantsFiles`, files are watched even if none was written
 * yet.
 */
export async function openLogs(
  stage: Watched,
  isOwnServer: boolean,
  opened: ChangeLog[],
  isEndless = false,
  wantsFiles = false,
): Promise<Logs> {
  const { target, running, signal } = stage;
  const { tables, effects } = target.file;
  if (tables?.watch === false)
    return {
      logs: [],
      missing: [],
      omitted: () => ["no table is watched, because tables.watch is false"],
      gaps: () => ({}),
    };
  const places = placesOf(target.file, Object.keys(running.databases));
  const values = requestWords(target);
  const open = (place: string): readonly Promise<ChangeLog | string>[] => {
    const own = running.databases[place];
    const options = {
      signal,
      isEndless,
      values,
      isOwnDatabase: own !== undefined,
      isOwnServer: isOwnServer && own !== undefined,
    };
    const log = storeAt(own ?? place)?.changeLog?.(own ?? place, options);
    return log === undefined ? [] : [log];
  };
  const hasSql = (place: string): boolean => storeAt(running.databases[place] ?? place)?.sql !== undefined;
  const [onServers, inOthers] = [
    places.filter(hasSql).flatMap(open),
    places.filter((one) => !hasSql(one)).flatMap(open),
  ];
  const files = await sqliteLogs(places, {
    directory: probeDirectory(target.directory, running),
    folder: running.folder,
    hasSqlServer: onServers.length > 0,
    names: running.names,
    searches: tables?.on === undefined,
    signal,
    isEndless,
  });
  const keep = async (opening: Promise<ChangeLog | string>): Promise<ChangeLog | string> => {
    const log = await opening;
    if (typeof log !== "string") opened.push(log);
    return log;
  };
  const needed = [...onServers.map(keep), ...files.named.map(keep)];
  const all = await settleAll([...needed, ...[...inOthers, ...files.found].map(keep)]);
  // Only required databases count as missing. Redis, or a file that the target file does not name, may be a cache, so
  // the other databases are still watched without it.
  const missing = all.slice(0, needed.length).filter((one) => typeof one === "string");
  const logs = missing.length === 0 ? all.filter((one) => typeof one !== "string") : [];
  const reasons = all.slice(needed.length).filter((one) => typeof one === "string");
  const isWanted = wantsFiles || logs.length > 0;
  const search = { folder: running.folder, scratch: running.names["scratch"], ignored: tables?.ignore ?? [] };
  const hasMongo = running.otherServers?.some((server) => server.startsWith("MongoDB")) ?? false;
  const ofFiles = missing.length === 0 ? await openFileLog({ ...search, hasMongo, isWanted, isEndless }) : null;
  if (ofFiles !== null) for (const list of [logs, opened]) list.push(ofFiles);
  const stores = unwatchableStores(running);
  const others = [...omittedStores(running, places), ...stores.map(unwatchedStoreText)];
  const hasNoStore = running.folder !== undefined && logs.length + all.length + others.length === 0 && !effects;
  const rest = hasNoStore && !tables?.ignore?.some(isFile) ? [NO_STORE] : others;
  return {
    logs,
    missing,
    omitted: () => [...reasons, ...logs.flatMap((log) => log.omitted), ...rest],
    gaps: () => ({
      stores,
      missesWrites: stores.length + reasons.length > 0 || logs.some((log) => log.lost?.length),
      unread: logs.flatMap((log) => log.unread ?? []),
    }),
  };
}

/** The databases to watch, each as a name in this run or as a URL. */
export function placesOf(
  { tables, effects, totals }: Watched["target"]["file"],
  started: readonly string[],
): readonly string[] {
  const queried = [effects, totals].flatMap((source) => (source !== undefined && "on" in source ? source.on : []));
  return [...new Set(tables?.on === undefined ? [...started, ...queried] : [tables.on].flat())];
}

function unwatchableStores({
  databases,
  otherServers = [],
  unknownStores = [],
}: Watched["running"]): readonly string[] {
  const started = Object.entries(databases).flatMap(([name, url]) => {
    const store = storeAt(url);
    return store?.changeLog ? [] : (store?.title ?? name);
  });
  return [...new Set(started), ...otherServers, ...unknownStores.map((service) => `the compose service ${service}`)];
}

function omittedStores({ databases, broker }: Watched["running"], watched: readonly string[]): readonly string[] {
  const unnamed = Object.entries(databases).filter(([name, url]) => storeAt(url)?.changeLog && !watched.includes(name));
  return [
    ...unnamed.map(([name]) => `the database ${name} is not watched, because tables.on does not name it`),
    ...(broker === null ? [] : ["messages that the service publishes to RabbitMQ are not watched"]),
  ];
}
