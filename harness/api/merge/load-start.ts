/**
 * Reads the results of one run of a `load` shard. If its report is missing, judges the saved histories of its time
 * windows.
 */
import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { verdictOfWindow } from "../../load/judging/window-verdict.ts";
import type { LoadReport, LoadViolation } from "../../load/report/load-report.ts";
import { parsedLoad } from "../../load/report/read-load.ts";
import { historyOfWindow, WINDOWS_FOLDER } from "../../load/traffic/windows.ts";
import { type FoundShard, notAShard } from "./find-shards.ts";

export interface LoadStart extends FoundShard {
  /** Null if the shard was killed, or its load.json is lost. */
  readonly report: LoadReport | null;
  /** The shard's violations, with file paths relative to the merged report. */
  readonly violations: readonly LoadViolation[];
  readonly duplicated: number;
}

/** `output`: the folder of the merged report. */
export async function loadStart(found: FoundShard, output: string): Promise<LoadStart> {
  const report = await reportIn(found.directory);
  if (report !== null && report.shard?.id !== found.mark.shard.id) throw notAShard(found.directory);
  const { violations, duplicated } = report ? { ...report, ...report.judged } : await harmIn(found.directory);
  const moved = (path: string | null): string | null => path && relative(output, join(found.directory, path));
  return {
    ...found,
    report,
    duplicated,
    violations: violations.map((one) => ({ ...one, history: moved(one.history), page: moved(one.page) })),
  };
}

async function reportIn(directory: string): Promise<LoadReport | null> {
  try {
    return parsedLoad(JSON.parse(await readFile(join(directory, "load.json"), "utf8"))).data ?? null;
  } catch {
    // Ignores the error, because the merged report will say that this shard has no report.
    return null;
  }
}

/**
 * Judges the windows of a shard without a report. Ignores lost effects and stuck keys, because the load did not wait
 * for them to resolve.
 */
async function harmIn(directory: string): Promise<Pick<LoadStart, "violations" | "duplicated">> {
  const names = await readdir(join(directory, WINDOWS_FOLDER)).catch((): string[] => []);
  const violations: LoadViolation[] = [];
  let duplicated = 0;
  for (const history of names.filter((name) => /^\d+$/.test(name)).map((name) => historyOfWindow(Number(name)))) {
    // Ignores a window that cannot be judged, because the last history file may be empty.
    const findings = await verdictOfWindow(join(directory, history), history).catch(() => null);
    violations.push(...(findings?.violations ?? []).filter(({ harm }) => harm !== "lost" && harm !== "stuck"));
    duplicated += findings?.duplicated ?? 0;
  }
  return { violations, duplicated };
}
