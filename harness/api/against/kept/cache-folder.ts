/** The folder in which later runs find the results and builds of merge bases. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, statSync, utimesSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { orElse } from "../../../core/or-else.ts";
import { replaceFiles } from "../../../core/replace-files.ts";
import { placeInCache } from "../../../service/machine/cache.ts";
import { ownEnvironment } from "../../../service/process/reaper.ts";

/** CI uploads the folder after each run, so it stays small. The least used entries go first. */
const LIMITS = { entries: 40, bytes: 300 * 2 ** 20 };
const ENDING = ".gz";

export interface Entry<Note> {
  readonly path: string;
  readonly note: Note;
  readonly content: Buffer;
}

/** Lists the entries that have this subject, the last used one first. The checksum of gzip rules out damaged ones. */
export function* entriesOf<Note>(subject: unknown): Generator<Entry<Note>> {
  const prefix = pathOf(subject);
  for (const { path } of filesIn(dirname(prefix)).filter((one) => one.path.startsWith(prefix))) {
    const entry = orElse(() => entryAt<Note>(path), undefined);
    if (entry) yield entry;
  }
}

/** The entry is private, because a build or a history holds the user's code. */
export function keepEntry(subject: unknown, note: unknown, content: Buffer, limits = LIMITS): void {
  const line = `${JSON.stringify(note)}\n`;
  const path = `${pathOf(subject)}${hash("sha256", line).slice(0, 16)}${ENDING}`;
  replaceFiles([{ path, content: gzipSync(Buffer.concat([Buffer.from(line), content]), { level: 1 }), mode: 0o600 }]);
  let bytes = 0;
  for (const [at, file] of filesIn(dirname(path)).entries()) {
    bytes += file.bytes;
    if (at >= limits.entries || bytes > limits.bytes) removeEntry(file.path);
  }
}

/** Ignores errors, so that a read-only cache still works. */
export function markUsed(path: string): void {
  orElse(() => utimesSync(path, new Date(), new Date()), undefined);
}

export function removeEntry(path: string): void {
  orElse(() => rmSync(path), undefined);
}

function pathOf(subject: unknown): string {
  return placeInCache(ownEnvironment(), "bases", `${hash("sha256", JSON.stringify(subject)).slice(0, 24)}-`);
}

function filesIn(folder: string) {
  const names = orElse(() => readdirSync(folder), []).filter((name) => name.endsWith(ENDING));
  const files = names.flatMap((name) => {
    const path = join(folder, name);
    const facts = orElse(() => statSync(path), undefined);
    return facts ? { path, bytes: facts.size, usedMs: facts.mtimeMs } : [];
  });
  return files.sort((one, other) => other.usedMs - one.usedMs);
}

function entryAt<Note>(path: string): Entry<Note> {
  const bytes = gunzipSync(readFileSync(path));
  const end = bytes.indexOf("\n");
  return { path, note: JSON.parse(bytes.toString("utf8", 0, end)), content: bytes.subarray(end + 1) };
}
