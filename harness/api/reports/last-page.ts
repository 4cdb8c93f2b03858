/** Finds the HTML report that was written last from the current folder, also if `--report-dir` put it elsewhere. */
import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { placeInCache } from "../../service/machine/cache.ts";

/** The default report folders of the command line and the API. An HTML report is directly inside, or in a subfolder. */
const FOLDERS = [join("reports", "latest"), join(".idemproof", "runs")];
const PAGES = ["report.html", "load.html", "bench.html"];

/** Saves the folder's path in the cache for `lastPage`. If that fails, `lastPage` searches only the default folders. */
export async function rememberReportFolder(folder: string): Promise<void> {
  await mkdir(dirname(place()), { recursive: true })
    .then(() => writeFile(place(), resolve(folder)))
    .catch(() => undefined);
}

/** Returns null if no page exists. */
export async function lastPage(): Promise<string | null> {
  const remembered = await readFile(place(), "utf8").catch(() => "");
  const inner = await Promise.all(
    FOLDERS.map(async (folder) => (await readdir(folder).catch(() => [])).map((name) => join(folder, name))),
  );
  // Skips the subfolders of a run's parts, because the top-level HTML report already covers all parts.
  const others = inner.flat().filter((folder) => dirname(folder) !== FOLDERS[0] || /(load|bench|replay)$/.test(folder));
  return newestPageIn([...(remembered ? [remembered] : []), ...FOLDERS, ...others]);
}

export async function newestPageIn(folders: readonly string[]): Promise<string | null> {
  const paths = folders.flatMap((folder) => PAGES.map((name) => resolve(folder, name)));
  const times = await Promise.all(
    paths.map((path) =>
      stat(path).then(
        ({ mtimeMs }) => mtimeMs,
        () => -1,
      ),
    ),
  );
  const newest = Math.max(...times);
  return newest < 0 ? null : (paths[times.indexOf(newest)] ?? null);
}

function place(): string {
  const { HOME = "", XDG_CACHE_HOME = "" } = process.env;
  const name = createHash("sha256").update(process.cwd()).digest("hex").slice(0, 16);
  return placeInCache({ HOME, XDG_CACHE_HOME }, "last-reports", name);
}
