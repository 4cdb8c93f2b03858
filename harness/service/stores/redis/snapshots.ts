/**
 * Snapshots as RDB files. Only the first process and a restored process use the snapshot folder, so a restart still
 * loses all keys.
 */
import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import type { Snapshots } from "../../databases/snapshots.ts";
import { ask } from "./faults.ts";

interface SavingServer {
  readonly url: string;
  readonly version: string;
  /** Where the server writes and reads its RDB file. */
  readonly folder: string;
  /** Restarts the server with the data in `folder`. */
  reload(): Promise<void>;
}

export function redisSnapshots({ url, version, folder, reload }: SavingServer): Snapshots {
  const dump = join(folder, "dump.rdb");
  const save = async (file: string): Promise<void> => {
    // Disable compression, so that the file can be searched for a stored address.
    const response = await ask(url, ["CONFIG SET rdbcompression no", "SAVE"]);
    if (/^-/m.test(response)) throw new Error(`Redis did not save its keys: ${response}`);
    await copyFile(dump, file);
  };
  return {
    madeFrom: [version],
    save,
    saveLive: (file) => save(file).then(() => true),
    async restore(file) {
      await copyFile(file, dump);
      await reload();
    },
  };
}

/** Throws while Redis is still loading its RDB file. It accepts connections before that has finished. */
export async function checkLoaded(url: string): Promise<void> {
  if ((await ask(url, ["DBSIZE"])).startsWith("-LOADING")) throw new Error("Redis is loading its keys");
}
