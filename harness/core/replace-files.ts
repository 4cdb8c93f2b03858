/**
 * Writes each file that the user keeps, in one step. A full disk, a crash, or a reader at the same moment finds the old
 * content or the new one, and never a part of it.
 */
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Failure, messageOf } from "./fail.ts";

export interface NewContent {
  readonly path: string;
  readonly content: string | Uint8Array;
  /** Refuses to replace an existing file. */
  readonly mustBeNew?: boolean;
  /** The permissions of a new file. An existing file keeps its own. */
  readonly mode?: number;
  /** What the user can do if the file cannot be written. */
  readonly advice?: string;
}

const WRITE_BITS = 0o222;
const REASONS: Readonly<Record<string, string>> = {
  ENOSPC: "the disk is full",
  EDQUOT: "the disk quota is used up",
  EFBIG: "it would exceed the limit on the size of a file",
  EACCES: "it or its folder is read-only",
  EROFS: "the file system is read-only",
};

/**
 * Writes a draft beside each file, and renames the drafts only after all are complete. Makes missing folders, follows
 * symbolic links, and keeps the mode and the owner. Throws a `usage` failure that names the file. It is synchronous, so
 * that Ctrl-C cannot end the process between two files.
 */
export function replaceFiles(files: readonly NewContent[]): void {
  const drafts: { readonly file: NewContent; readonly draft: string; readonly place: string }[] = [];
  try {
    for (const file of files)
      naming(file, () => {
        const place = placeOf(file.path);
        const draft = join(dirname(place), `.idemproof-${randomBytes(6).toString("hex")}.draft`);
        const old = replaceable(place, file);
        drafts.push({ file, draft, place });
        writeDraft(draft, file, old);
      });
    for (const { file, draft, place } of drafts) naming(file, () => fs.renameSync(draft, place));
  } catch (error) {
    for (const { draft } of drafts) if (fs.existsSync(draft)) fs.rmSync(draft);
    throw error;
  }
}

function naming({ path, advice }: NewContent, step: () => void): void {
  try {
    step();
  } catch (error) {
    const reason = REASONS[(error as NodeJS.ErrnoException).code ?? ""] ?? messageOf(error);
    const shown = path.startsWith(join(process.cwd(), "/")) ? relative(".", path) : path;
    throw new Failure("usage", `${shown} cannot be written (${reason})${advice ? `: ${advice}` : ""}`, {
      cause: error,
    });
  }
}

/** The real path of the file. A link may point to a file that does not exist yet. */
function placeOf(path: string): string {
  if (fs.statSync(path, { throwIfNoEntry: false })) return fs.realpathSync(path);
  fs.mkdirSync(dirname(resolve(path)), { recursive: true });
  const folder = fs.realpathSync(dirname(path));
  const isLink = fs.lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  return isLink ? placeOf(resolve(folder, fs.readlinkSync(path))) : join(folder, basename(path));
}

/** Returns the facts of the old file, if there is one. A rename alone would also replace a read-only file or a device. */
function replaceable(place: string, { mustBeNew }: NewContent): fs.Stats | undefined {
  const old = fs.statSync(place, { throwIfNoEntry: false });
  if (old === undefined) return undefined;
  if (mustBeNew) throw new Error("it already exists");
  if (!old.isFile()) throw new Error("it is a folder or a device");
  if ((old.mode & WRITE_BITS) === 0) throw new Error("it is read-only");
  fs.accessSync(place, fs.constants.W_OK);
  return old;
}

function writeDraft(draft: string, { content, mode }: NewContent, old: fs.Stats | undefined): void {
  const descriptor = fs.openSync(draft, "wx", old?.mode ?? mode);
  try {
    fs.writeFileSync(descriptor, content);
    if (old) keepAccess(descriptor, old);
    // Without this, a power failure could leave an empty file under the final name.
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

function keepAccess(descriptor: number, { uid, gid, mode }: fs.Stats): void {
  try {
    fs.fchownSync(descriptor, uid, gid);
  } catch {
    // Only root can give a file away, as in a container. Any other user who may write the file becomes its owner.
  }
  fs.fchmodSync(descriptor, mode);
}
