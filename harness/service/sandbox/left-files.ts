/**
 * Remembers the files that sandboxed commands have created outside the run's folders. Such a file is not the user's
 * data until something else changes it, so a later run may replace it.
 */
import { createHash } from "node:crypto";
import { mkdirSync, type Stats, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { placeInCache } from "../machine/cache.ts";
import { fileText } from "../machine/files.ts";
import { factsOf } from "./paths.ts";

/** A service may create any number of temporary files. Later ones are not remembered, and so stay protected. */
const FILES_MAX = 10_000;

export class LeftFiles {
  readonly #written = new Set<string>();

  /** Notes a write to a file that is new, or that an earlier run has left. */
  note(path: string): void {
    if (this.#written.size < FILES_MAX) this.#written.add(path);
  }

  has(path: string, facts: Stats): boolean {
    return this.#written.has(path) || fileText(markOf(path)) === stampOf(facts);
  }

  /** Call it when all processes have ended. */
  save(): void {
    for (const path of this.#written) {
      const facts = factsOf(path);
      if (facts === undefined) continue;
      // Without its mark, the file only stays protected.
      orElse(() => {
        mkdirSync(dirname(markOf(path)), { recursive: true, mode: 0o700 });
        writeFileSync(markOf(path), stampOf(facts));
      }, undefined);
    }
  }
}

/** Each file has its own mark, so that runs at the same time need no lock. */
function markOf(path: string): string {
  const { HOME = "", XDG_CACHE_HOME = "" } = process.env;
  return placeInCache({ HOME, XDG_CACHE_HOME }, "left-files", createHash("sha256").update(path).digest("hex"));
}

function stampOf({ ino, ctimeMs, size }: Stats): string {
  return `${ino} ${ctimeMs} ${size}`;
}
