/**
 * Finds the statements that may delete expired idempotency keys.
 * These often match no rows, and run too rarely to be recognised as polling.
 */
import type { Statement } from "../../../service/store-proxy/statement.ts";
import { tablesOf } from "./polls.ts";

export interface Sweep {
  readonly name: string;
  readonly tables: readonly string[];
  readonly deletes: boolean;
  /** When any process last sent this cleanup statement. */
  sentAt: number;
  /** Whether a trial has waited in vain for this cleanup, and the cleanup has not run since. */
  isOverdue: boolean;
}

export class Sweeps {
  readonly #all = new Map<string, Sweep>();

  /** Records a possible cleanup statement. `isUnasked`: no running request could have sent it. */
  note(
    name: string,
    statement: Statement,
    { at, isUnasked }: { readonly at: number; readonly isUnasked: boolean },
  ): void {
    // Redis expires its own keys, and neither a commit nor an insert is a cleanup.
    if (statement.namesKeys || statement.kind === "commit" || statement.text.startsWith("insert")) return;
    const deletes = /\bdelete\b/.test(statement.text);
    const known = this.#all.get(name);
    if (known === undefined && !isUnasked) return;
    const sweep = known ?? { name, tables: tablesOf(statement), deletes, sentAt: at, isOverdue: false };
    sweep.sentAt = at;
    sweep.isOverdue = false;
    this.#all.set(name, sweep);
  }

  on(tables: readonly string[]): readonly Sweep[] {
    return [...this.#all.values()].filter((one) => one.tables.some((table) => tables.includes(table)));
  }
}
