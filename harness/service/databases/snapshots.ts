/** Saves the data of a server or a folder as one file, so that other environments can start from it. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { lastLines, ownEnvironment, type Reaper } from "../process/reaper.ts";

export interface Snapshots {
  /** The values that must match for a snapshot to be reusable, such as the server's version. */
  readonly madeFrom: readonly unknown[];
  save(file: string): Promise<void>;
  /** Like `save`, but the connections of paused clients stay open. Resolves to false if that is not possible now. */
  readonly saveLive?: (file: string) => Promise<boolean>;
  /** Replaces all data. */
  restore(file: string): Promise<void>;
}

interface DataFolder {
  readonly data: string;
  readonly log: string;
  readonly madeFrom: readonly unknown[];
  /** Shuts the folder's server down cleanly, does the work, and starts the server again. */
  readonly whileStopped?: (work: () => Promise<void>) => Promise<void>;
}

export function folderSnapshots(reaper: Reaper, folder: DataFolder): Snapshots {
  const { data, log, madeFrom, whileStopped = (work) => work() } = folder;
  return {
    madeFrom,
    save: (file) => whileStopped(() => tar(reaper, ["-cf", file, "."], data, log)),
    restore: (file) =>
      whileStopped(async () => {
        for (const name of await readdir(data)) await rm(join(data, name), { recursive: true });
        await tar(reaper, ["-xpf", file], data, log);
      }),
  };
}

export async function tar(reaper: Reaper, args: readonly string[], directory: string, log: string): Promise<void> {
  const command = { file: "tar", args, env: ownEnvironment(), directory, log, secrets: [] };
  const exit = await (await reaper.start({ ...command, stopSignal: "SIGKILL" })).exited;
  if (exit.code === 0) return;
  throw new Failure("not-ready", `tar ended with ${exitInWords(exit)}; its last lines:\n${await lastLines(log)}`);
}
