/**
 * Copies a project in its own thread. Synchronous file calls are fastest, but would delay other environments in the
 * main thread.
 */
import {
  constants,
  copyFileSync,
  lutimesSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Extent } from "./copy-extent.ts";
import { type CopyPlan, type Entry, linkAdvice, planOf } from "./copy-plan.ts";
import { pathPattern } from "./paths.ts";

export interface CopyOrder {
  readonly extent: Extent;
  /** The folder of the copy. A path is copied to `base + path`. */
  readonly base: string;
}

export type Copied = Pick<CopyPlan, "exits" | "caches">;
export type CopyNews = { readonly step: string } | { readonly warning: string } | { readonly problem: string } | Copied;

/** A project above this size gets a warning, because copying it takes noticeable time. */
const LARGE = { files: 20_000, bytes: 500 * 2 ** 20 };
const BETWEEN_STEPS_MS = 1_000;
/** The initial access time of copied entries. Any later time shows that a migration has used the entry. */
const NEVER_READ = 0;

const { extent, base } = workerData as CopyOrder;
const tell = (news: CopyNews): void => parentPort?.postMessage(news);
const PROJECT_PATH = pathPattern(extent.copied);

try {
  copyAll(planOf(extent));
} catch (error) {
  const advice = "Set TMPDIR to a folder with more room, or leave a folder out with start.sandbox.link";
  tell({
    problem: error instanceof Failure ? error.message : `cannot copy the project (${messageOf(error)}). ${advice}`,
  });
}

function copyAll(plan: CopyPlan): void {
  const { entries, files, bytes, exits, caches } = plan;
  const size = `${files.toLocaleString("en")} files, ${Math.ceil(bytes / 2 ** 20)} MiB`;
  if (files > LARGE.files || bytes > LARGE.bytes)
    tell({ warning: `each environment copies a large project. ${linkAdvice(plan, extent)}` });
  let toldMs = performance.now();
  for (const [done, entry] of entries.entries()) {
    copyIfThere(entry);
    if (performance.now() - toldMs < BETWEEN_STEPS_MS) continue;
    toldMs = performance.now();
    tell({ step: `copying the project (${size}): ${Math.floor((100 * done) / entries.length)}%` });
  }
  tell({ exits, caches });
}

/** Skips a file that has disappeared or belongs to another user. The service could not read it either. */
function copyIfThere(entry: Entry): void {
  try {
    copy(entry, `${base}${entry.path}`);
  } catch (error) {
    if (!["ENOENT", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

function copy(entry: Entry, to: string): void {
  if (entry.kind === "link") {
    symlinkSync(entry.to, to);
    lutimesSync(to, NEVER_READ, new Date());
  } else if (entry.kind === "folder") entry.path === "/" || mkdirSync(to);
  else {
    const text = entry.kind === "script" ? readFileSync(entry.path, "utf8") : "";
    const moved = text.includes("\0") ? text : text.replace(PROJECT_PATH, (path) => `${base}${path}`);
    if (moved === text) copyFileSync(entry.path, to, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
    else writeFileSync(to, moved, { mode: entry.facts.mode });
    // Keep the modification time, because build tools compare it.
    utimesSync(to, NEVER_READ, entry.facts.mtimeMs / 1_000);
  }
}
