/** A running service: its parts, connected to the store and to the tally. */
import type { Axes } from "../axes.ts";
import { type Note, outcomesOf } from "../tally.ts";
import { type Blueprint, blueprintOf } from "./blueprint.ts";
import { databaseOf } from "./database.ts";
import type { Driver } from "./drivers/driver.ts";
import { namerOf } from "./names.ts";
import type { Outside } from "./outside.ts";
import type { Database } from "./part.ts";
import { BOOKS_SCHEMA } from "./parts/seconds.ts";

export interface Service extends Blueprint, Database {
  readonly outside: Outside;
  note(note: Note): void;
  migrate(): Promise<void>;
  /** Asks the store about the transactions without an outcome, and logs the answers. Returns those transactions. */
  settle(notes: readonly Note[]): Promise<readonly Note[]>;
}

export function serviceOf(axes: Axes, driver: Driver, note: Service["note"], outside: Outside = {}): Service {
  const blueprint = blueprintOf(axes);
  const database = databaseOf(driver, namerOf(axes.NAMES), note, axes.DEFECT === "statement-retried");
  return {
    ...blueprint,
    ...database,
    outside,
    note,
    async migrate() {
      const statements = [...driver.tallySchema, ...blueprint.parts.flatMap(({ schema = [] }) => schema)];
      for (const sql of statements) await database.query(sql);
      await outside.books?.query(BOOKS_SCHEMA);
    },
    async settle(notes) {
      const outcomes = outcomesOf(notes);
      const open = notes.filter((one) => one.kind === "committing").filter((one) => !outcomes.has(one.transaction));
      for (const { transaction, receipt } of open) {
        // Ignore errors, because the store may be down. The next call of `settle` tries again.
        const outcome = await driver.outcomeOf(database.query, receipt).catch(() => undefined);
        if (outcome) note({ kind: "ended", transaction, outcome });
      }
      return open;
    },
  };
}
