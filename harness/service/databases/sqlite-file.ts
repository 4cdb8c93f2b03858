/**
 * Finds the SQLite file into which a run may inject faults. It must be in the temporary folder `${scratch}`. Other
 * files belong to the user, and are only read.
 */
import type { TargetFile } from "../../model/target/target.ts";

/**
 * The path still has its `${names}`. With `isGuess`, only `start` mentions the file, so it must be checked to be
 * SQLite.
 */
export function sqliteFileOf(file: TargetFile): { readonly path: string; readonly isGuess: boolean } | undefined {
  const { effects, totals, records, tables, start } = file;
  const named = [effects, totals, records, tables]
    .flatMap((source) => (source !== undefined && "on" in source ? (source.on ?? []) : []))
    .flatMap((url) => /^sqlite:\/\/(\$\{scratch\}\/.*)$/.exec(url)?.[1] ?? []);
  const guessed = JSON.stringify(start ?? {}).match(/\$\{scratch\}\/[\w./-]+\.(db3?|sqlite3?)\b/g) ?? [];
  const path = [...named, ...guessed].find((one) => !one.split("/").includes(".."));
  return path === undefined ? undefined : { path, isGuess: !named.includes(path) };
}
