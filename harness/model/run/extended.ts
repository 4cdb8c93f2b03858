/** Copies the history of a scenario, with some fields added or replaced. */
import type { History } from "./history.ts";

/** Preserves the getters, which build the history's attempts lazily. */
export function extended(history: History, added: Partial<History>): History {
  const descriptors = { ...Object.getOwnPropertyDescriptors(history), ...Object.getOwnPropertyDescriptors(added) };
  return Object.defineProperties({}, descriptors) as History;
}
