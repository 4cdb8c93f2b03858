/** Finds the HTML report that was written last from the current folder, also if `--report-dir` put it elsewhere. */
import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { placeInCache } from "../../environment/machine/cache.ts";

/** Where the commands, and the calls of the API, write by default. Their pages are at most one folder deeper. */
const FOLDERS = [join("reports", "latest"), join(".idemproof", "runs")];
const PAGES = ["report.html", "load.html", "bench.html"];

/** Without a writable cache, only the default folders are searched later. */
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
  // The page of a run covers all its parts, so the page of a part is never the one to open.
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
