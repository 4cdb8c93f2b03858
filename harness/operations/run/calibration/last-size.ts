/**
 * Caches the size of each target file's last run on this machine. If the cache is not writable, each run chooses its
 * size from the measured speed alone.
 */
import { createHash } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { SIZE_NAMES, type SizeName } from "../../../model/target/size.ts";
import type { Target } from "../../../model/target/target.ts";
import { placeInCache } from "../../../service/machine/cache.ts";
import { ownEnvironment } from "../../../service/process/reaper.ts";

export async function lastSizeOf(target: Target): Promise<SizeName | undefined> {
  const text = await readFile(placeOf(target), "utf8").catch(() => "");
  return SIZE_NAMES.find((name) => name === text);
}

export async function keepSize(target: Target, name: SizeName): Promise<void> {
  const place = placeOf(target);
  await mkdir(dirname(place), { recursive: true })
    .then(() => writeFile(place, name))
    .catch(() => undefined);
}

function placeOf({ directory, file }: Target): string {
  const text = JSON.stringify([directory, file.name, file.start?.command, file.operations]);
  return placeInCache(ownEnvironment(), "sizes", createHash("sha256").update(text).digest("hex").slice(0, 16));
}
