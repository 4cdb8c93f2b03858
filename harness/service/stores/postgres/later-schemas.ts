/**
 * Takes away the schemas that a checkpoint lacks, for a service whose requests create them, as for a new tenant. Such a
 * request fails on a schema that exists and is empty. A later checkpoint needs the schema back, so the first one of each
 * name is only renamed. Its copies from trials are dropped.
 */

import { hash } from "node:crypto";
import type { StoreState } from "../../../model/run/store-state.ts";
import { type Namespace, WRITE_LOG } from "./restored-schema.ts";
import type { PostgresSession } from "./session.ts";
import type { Hidden } from "./state-reader.ts";

export class LaterSchemas {
  /** The quoted names of the schemas that are renamed at present. */
  #away: ReadonlySet<string> = new Set();

  /** Call this method in a transaction. If it returns true, it has changed the schemas and committed. */
  async restore(session: PostgresSession, present: readonly Namespace[], state: StoreState): Promise<boolean> {
    const saved = (state.hidden as Hidden | undefined)?.namespaces ?? present;
    const isWanted = (name: string): boolean => !state.removesSchemas || saved.some((one) => one.name === name);
    const away = new Set(this.#away);
    const statements: string[] = [];
    const kept: string[] = [];
    for (const { name, id } of present) {
      if (saved.some((one) => one.id === id && one.name === name) || (isWanted(name) && !away.has(name)))
        kept.push(name);
      else if (away.has(name)) statements.push(`drop schema ${name} cascade`);
      else {
        statements.push(`alter schema ${name} rename to ${awayNameOf(name)}`);
        away.add(name);
      }
    }
    for (const name of [...away].filter((one) => isWanted(one) && !kept.includes(one))) {
      statements.push(`alter schema ${awayNameOf(name)} rename to ${name}`);
      away.delete(name);
    }
    if (statements.length === 0) return false;
    await session.query([...statements, "commit"].join(";"));
    this.#away = away;
    return true;
  }
}

/** Readings skip each schema with this prefix. */
function awayNameOf(name: string): string {
  return `${WRITE_LOG}away_${hash("md5", name)}`;
}
