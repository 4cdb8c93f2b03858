/**
 * Finds the moment at which the store has committed the effect but the service has not received the response yet. A
 * service may write more afterwards, so this is not always its last commit.
 */

import type { Moments, SeenStatement } from "../../../service/store-proxy/moments.ts";
import { shortName } from "../../../service/store-proxy/statement-watch.ts";
import { EFFECT_COMMITTED } from "../../plan/failpoints.ts";

/**
 * Returns an empty map if the effect's commit is the request's last statement, because the phase `committed` already
 * covers that point.
 */
export function momentOfEffectCommit(seen: readonly SeenStatement[], effectTables: readonly string[]): Moments {
  const effect = effectIn(seen, effectTables);
  const index = seen.findIndex(({ isPublished }, at) => isPublished && at >= effect);
  const name = seen[index]?.name;
  if (effect < 0 || name === undefined || index === seen.length - 1) return new Map();
  const pass = seen.slice(0, index + 1).filter((one) => one.name === name).length;
  // Set `isLast`, so that an injected failure cuts the connection and the service loses the response to its commit.
  const words = `after ${shortName(name)}`;
  return new Map([[EFFECT_COMMITTED, { position: "after", name, pass, isPublished: true, isLast: true, words }]]);
}

/**
 * The index of the effect's write: the first write to an effect table, or else the first write without the key, or else
 * the last write.
 */
function effectIn(seen: readonly SeenStatement[], effectTables: readonly string[]): number {
  const writes = seen.filter(({ statement }) => statement.kind === "write");
  const effect =
    writes.find(({ statement }) => statement.writes.some((table) => effectTables.includes(table))) ??
    writes.find(({ hasKey }) => !hasKey) ??
    writes.at(-1);
  return effect === undefined ? -1 : seen.indexOf(effect);
}
