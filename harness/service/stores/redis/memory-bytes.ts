import type { StoreBytes } from "../store.ts";
import { ask } from "./faults.ts";

export async function memoryBytes(url: string): Promise<StoreBytes> {
  const text = await ask(url, ["INFO memory"]);
  return { row: Number(/^used_memory:(\d+)/m.exec(text)?.[1] ?? 0), index: 0 };
}

/** Returns a key's memory use, including its name and its entry in Redis's key table. */
export async function keyBytes(url: string, key: string): Promise<StoreBytes & { readonly records: number }> {
  const row = Number(/^:(\d+)/m.exec(await ask(url, [["MEMORY", "USAGE", key]]))?.[1] ?? 0);
  return { records: row === 0 ? 0 : 1, row, index: 0 };
}
