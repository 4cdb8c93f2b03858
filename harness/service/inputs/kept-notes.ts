/** Keeps small JSON values in the machine's cache. A failure costs only time, so it is ignored. */

import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { replaceFiles } from "../../core/replace-files.ts";
import { placeInCache } from "../machine/cache.ts";
import { ownEnvironment } from "../process/reaper.ts";

/** Returns undefined if the note is missing or damaged. */
export function keptInCache(kind: string, subject: string): unknown {
  return orElse(() => JSON.parse(readFileSync(placeOf(kind, subject), "utf8")), undefined);
}

export function keepInCache(kind: string, subject: string, note: unknown): void {
  orElse(() => replaceFiles([{ path: placeOf(kind, subject), content: JSON.stringify(note), mode: 0o600 }]), undefined);
}

function placeOf(kind: string, subject: string): string {
  return placeInCache(ownEnvironment(), kind, `${hash("sha256", subject).slice(0, 32)}.json`);
}
