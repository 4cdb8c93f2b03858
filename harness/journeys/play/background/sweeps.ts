/** Finds the statements that may clean up keys. They can come too seldom to count as polls, and they often find nothing. */
import type { Statement } from "../../../store-proxy/statement.ts";
import { tablesOf } from "./polls.ts";

export interface Sweep {
  readonly name: string;
  readonly tables: readonly string[];
  readonly deletes: boolean;
  /** When any process last sent it. */
  sentAt: number;
  /** It did not come when a play waited for it, and has not come since. */
  isOverdue: boolean;
}

export class Sweeps {
  readonly #all = new Map<string, Sweep>();

  /** `isUnasked`: no request is in flight that could have sent it. */
  note(
    name: string,
    statement: Statement,
    { at, isUnasked }: { readonly at: number; readonly isUnasked: boolean },
  ): void {
    // Redis removes its keys by itself.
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
