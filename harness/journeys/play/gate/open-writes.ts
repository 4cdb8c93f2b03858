/** Remembers what each open transaction has written, and so tells what a statement means for a trial. */

import type { HeldSession } from "../../../store-proxy/held-session.ts";
import { type Passing, shortName } from "../../../store-proxy/statement-watch.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { ANY_TABLE, tablesOf } from "../background/polls.ts";

export class OpenWrites {
  /** The last table that a transaction has changed, and all of them. */
  readonly #changed = new WeakMap<HeldSession, { readonly place: string; readonly tables: readonly string[] }>();

  has(session: HeldSession): boolean {
    return this.#changed.has(session);
  }

  tablesOf(session: HeldSession): readonly string[] {
    return this.#changed.get(session)?.tables ?? [];
  }

  noteFailure(session: HeldSession): void {
    if (!session.isInTransaction) this.#changed.delete(session);
  }

  /** `written`: the place that the statement has changed. Null: it only ends a transaction, without an effect. */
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
    return {
      at: { kind, place, ...(isSplitCommit && { isImplicit: true }) },
      tables,
      isDurable,
      isLocking: statement.locks && session.isInTransaction,
      mayDeadlock: step.faults?.includes("deadlock") === true,
      commits: isDurable ? changed.tables : undefined,
    };
  }
}
