/** Counts the plays of a run by their distinct ids, which appear in the recorded attempts. */
import { readFile } from "node:fs/promises";

export async function playsIn(historyPath: string): Promise<number> {
  return new Set((await readFile(historyPath, "utf8")).match(/[\w-]*trial-\d+/g)).size;
}
