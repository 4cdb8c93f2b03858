/** Uses the service's observed behaviour to rank coverage gaps. Names serve only as hints, and change no verdict. */
import { sqlWritesIn } from "../../remarks/watched.ts";
import type { Report } from "../../report.ts";

export type Evidence = Pick<Report, "watched" | "orders"> & {
  readonly scenarios?: readonly Pick<Report["scenarios"][number], "id" | "skipKind">[];
};

const ACTING_ON_SOMETHING = /refund|capture|cancel|void|confirm|redeem|approve|revers/i;

/** The SQL table in which the service keeps its keys. */
export function keyTableIn({ watched }: Evidence): string | undefined {
  // Sorting puts the table first, because its column names begin with the table name.
  const names = sqlWritesIn(watched).flatMap(({ name, role }) => (role === "key record" ? name : []));
  return names.sort()[0];
}

/** Finds a name that suggests an operation on an existing object, such as a refund. */
export function actingNameIn(evidence: Evidence): string | undefined {
  return namesIn(evidence).find((name) => ACTING_ON_SOMETHING.test(name));
}

/** Whether Idemproof sees the service's statements. It can then inject faults between them without test hooks. */
export function seesStatements({ watched, orders = [] }: Evidence): boolean {
  return orders.some(({ played }) => played > 0) || Boolean(watched?.tables.length);
}

/** Whether the service wrote to MySQL or SQLite. */
export function usesOtherDatabase({ watched, scenarios = [] }: Evidence): boolean {
  const hasRows = sqlWritesIn(watched).length > 0;
  return hasRows && scenarios.some(({ skipKind }) => skipKind === "no-postgres");
}

function namesIn({ watched, orders = [] }: Evidence): readonly string[] {
  const operations = (watched?.footprints ?? []).map(({ operation }) => operation);
  return [...operations, ...orders.map(({ endpoint }) => endpoint), ...(watched?.tables ?? [])];
}
