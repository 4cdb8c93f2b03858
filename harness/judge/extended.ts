/** Copies the history of a scenario with other values. */
import type { History } from "../model/run/history.ts";

/** Keeps the getters, by which a history makes its attempts only when they are needed. */
export function extended(history: History, added: Partial<History>): History {
  const descriptors = { ...Object.getOwnPropertyDescriptors(history), ...Object.getOwnPropertyDescriptors(added) };
  return Object.defineProperties({}, descriptors) as History;
}
