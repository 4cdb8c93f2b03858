/** Chooses the database that `init` inspects. */
import { join, resolve } from "node:path";
import { filledIn } from "../../core/placeholder.ts";
import { SearchedDatabase } from "../../operations/detect/ground-truth/searched-database.ts";
import { sqliteFilesIn } from "../../operations/detect/ground-truth/sqlite-file.ts";
import { probeDirectory, type RunningTarget } from "../../service/running-target.ts";
import { storeAt } from "../../service/stores/list.ts";
import { withEnvironment } from "../../target-file/environment-values.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { type InitOptions, SQLITE } from "../options.ts";
import type { Given } from "../proposal/proposal.ts";

interface Looked {
  /** The database's name in the target file. */
  readonly on: string;
  readonly hasTables: boolean;
}

interface Context {
  readonly given: Given;
  readonly running: RunningTarget;
  /** When the service was started. */
  readonly sinceMs: number;
  readonly signal: AbortSignal;
}

/** Returns null if there is no database, or if there are several, because one would show only part of the effects. */
export async function lookedDatabase(options: InitOptions, context: Context): Promise<Looked | null> {
  const { given, running, signal } = context;
  const inFile = ["tables", "effects", "totals"].map((name) => valueIn(given.own, [name, "on"]));
  const named = [options.database?.startsWith(SQLITE) ? options.database : undefined, ...inFile].find(
    (one) => typeof one === "string",
  );
  const [only, second] = Object.keys(running.databases).filter((name) => storeAt(running.databases[name] ?? "")?.sql);
  const on = named ?? (second === undefined ? only : undefined);
  // Installs no change tracking, because a run may take over this database.
  const open = async (name: string): Promise<Looked> => ({
    on: name,
    hasTables: (await new SearchedDatabase(urlOf(name, context), signal).tables()).length > 0,
  });
  const looked = on === undefined ? null : await open(on);
  if (named !== undefined || second !== undefined || looked?.hasTables) return looked;
  const file = await sqliteFile(context);
  return file === null ? looked : open(`${SQLITE}${file}`);
}

function urlOf(on: string, { given, running }: Context): string {
  if (on.startsWith(SQLITE))
    return `${SQLITE}${resolve(probeDirectory(given.directory ?? ".", running), filledIn(on.slice(SQLITE.length), running.names))}`;
  return running.databases[on] ?? String(withEnvironment(on, process.env).value);
}

/** The path of the service's only SQLite file, as a target file writes it. */
async function sqliteFile({ given, running, sinceMs }: Context): Promise<string | null> {
  const scratch = running.names["scratch"];
  const directory = String(valueIn(given.place, ["start", "directory"]) ?? ".");
  const inScratch = scratch === undefined ? [] : await sqliteFilesIn(scratch, 0);
  const inDirectory = await sqliteFilesIn(running.folder?.path ?? resolve(given.directory ?? ".", directory), sinceMs);
  const [file = null, other] = [
    ...inScratch.map((one) => `\${scratch}/${one}`),
    ...inDirectory.map((one) => join(directory, one)),
  ];
  return other === undefined ? file : null;
}
