/**
 * Preserves file owners when root restores a container's volume, so that a service with another user can still write
 * its files.
 */
import { lchownSync } from "node:fs";
import { statOf } from "./folder-watch.ts";
import { isDirect } from "./own-writes.ts";

const IS_ROOT = process.getuid?.() === 0;

export class FileOwners {
  readonly #owners = new Map<string, readonly [user: number, group: number]>();

  note(path: string): void {
    const found = IS_ROOT && !this.#owners.has(path) && statOf(path);
    if (found) this.#owners.set(path, [found.uid, found.gid]);
  }

  giveBack(paths: readonly string[]): void {
    for (const path of paths) {
      const owner = this.#owners.get(path);
      if (owner !== undefined && isDirect(path)) lchownSync(path, ...owner);
    }
  }
}
