import type { StoreBytes } from "../store.ts";
import { ask } from "./faults.ts";

export async function memoryBytes(url: string): Promise<StoreBytes> {
  const text = await ask(url, ["INFO memory"]);
  return { row: Number(/^used_memory:(\d+)/m.exec(text)?.[1] ?? 0), index: 0 };
}
