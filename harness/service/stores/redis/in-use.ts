import { ask } from "./faults.ts";

export async function isInUse(url: string): Promise<boolean> {
  const text = await ask(url, ["INFO clients", "INFO keyspace"]);
  return Number(/^connected_clients:(\d+)/m.exec(text)?.[1]) > 1 || /^db\d+:keys=/m.test(text);
}
