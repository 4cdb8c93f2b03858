/** Tracks what each open transaction has written, in order to classify a statement as a read, a write, or a commit. */

import { type Catalogue, EMPTY_CATALOGUE } from "../../../service/store-proxy/catalogue.ts";
import type { HeldSession } from "../../../service/store-proxy/held-session.ts";
import { type Passing, shortName } from "../../../service/store-proxy/statement-watch.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { ANY_TABLE, tablesOf } from "../background/polls.ts";
import { unnamedTablesOf } from "./unnamed-tables.ts";

const TRIMS = /(^|; )(ltrim|xtrim|zremrangeby\w+) /;

export class OpenWrites {
  /** For each open transaction: the last table that it changed, and all tables of its writes. */
  readonly #changed = new WeakMap<HeldSession, { readonly place: string; readonly tables: readonly string[] }>();
  readonly #catalogues: ReadonlyMap<string, Catalogue>;

  constructor(catalogues: ReadonlyMap<string, Catalogue>) {
    this.#catalogues = catalogues;
  }

  has(session: HeldSession): boolean {
    return this.#changed.has(session);
  }

  tablesOf(session: HeldSession): readonly string[] {
    return this.#changed.get(session)?.tables ?? [];
  }

  noteFailure(session: HeldSession): void {
    if (!session.isInTransaction) this.#changed.delete(session);
  }

  /** Classifies a finished statement, which changed the table `written`. Null for a rollback or an empty commit. */
  pointOf({ step }: Passing, name: string, written: string | undefined): ObservedStep | null {
    const { session, statement, isSplitCommit } = step;
    const tables = tablesOf(statement);
    const open = this.#changed.get(session);
    const changed = written ? { place: written, tables: [...(open?.tables ?? []), ...tables] } : open;
    if (changed && session.isInTransaction) this.#changed.set(session, changed);
    else this.#changed.delete(session);
    const isDurable = changed !== undefined && !session.isInTransaction && statement.kind !== "rollback";
    if (!isDurable && (statement.kind === "commit" || statement.kind === "rollback")) return null;
    const kind = written ? "write" : isDurable ? "commit" : "read";
    const ofRead = tables.find((one) => one !== ANY_TABLE) ?? shortName(name);
    const place = written ?? (isDurable ? changed.place : ofRead);
    const unnamed = unnamedTablesOf(statement, this.#catalogues.get(session.database) ?? EMPTY_CATALOGUE);
    return {
      at: { kind, place, ...(isSplitCommit && { isImplicit: true }) },
      tables: kind === "read" ? [...tables, ...unnamed.filter((one) => one !== ANY_TABLE)] : tables,
      ...(unnamed.length > 0 && { unnamed }),
      ...(statement.namesKeys && TRIMS.test(statement.text) && { trims: statement.writes }),
      isDurable,
      isLocking: statement.locks && session.isInTransaction,
      mayDeadlock: step.faults?.includes("deadlock") === true,
      commits: isDurable ? changed.tables : undefined,
    };
  }
}
