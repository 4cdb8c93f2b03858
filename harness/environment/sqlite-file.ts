/** The SQLite file in which a run may inject faults. A file outside `${scratch}` is the user's, and is only read. */
import type { TargetFile } from "../model/target/target.ts";

/** With its `${names}`. */
export function sqliteFileOf({ effects, totals, records }: TargetFile): string | undefined {
  return [effects, totals, records]
    .flatMap((source) => (source !== undefined && "on" in source ? source.on : []))
    .flatMap((url) => /^sqlite:\/\/(\$\{scratch\}\/.*)$/.exec(url)?.[1] ?? [])
    .find((path) => !path.split("/").includes(".."));
}
