/** What a run saw the service do, as far as it tells which gap matters. A name only suggests: it changes no verdict. */
import { sqlWritesIn } from "../../remarks/watched.ts";
import type { Report } from "../../report.ts";

export type Evidence = Pick<Report, "watched" | "orders"> & {
  readonly scenarios?: readonly Pick<Report["scenarios"][number], "id" | "skipKind">[];
};

const ACTING_ON_SOMETHING = /refund|capture|cancel|void|confirm|redeem|approve|revers/i;

/** The SQL table in which the service keeps its keys. */
export function keyTableIn({ watched }: Evidence): string | undefined {
  // A column has the name of its table at the start, so the table comes first.
  const names = sqlWritesIn(watched).flatMap(({ name, role }) => (role === "key record" ? name : []));
  return names.sort()[0];
}

/** A name that suggests an operation on something that exists. */
export function actingNameIn(evidence: Evidence): string | undefined {
  return namesIn(evidence).find((name) => ACTING_ON_SOMETHING.test(name));
}

/** Then Idemproof places faults between the statements, and needs no help from the service. */
export function seesStatements({ watched, orders = [] }: Evidence): boolean {
  return orders.some(({ played }) => played > 0) || Boolean(watched?.tables.length);
}

/** The service wrote to MySQL or SQLite. */
export function usesOtherDatabase({ watched, scenarios = [] }: Evidence): boolean {
  const hasRows = sqlWritesIn(watched).length > 0;
  return hasRows && scenarios.some(({ skipKind }) => skipKind === "no-postgres");
}

function namesIn({ watched, orders = [] }: Evidence): readonly string[] {
  const operations = (watched?.footprints ?? []).map(({ operation }) => operation);
  return [...operations, ...orders.map(({ endpoint }) => endpoint), ...(watched?.tables ?? [])];
}
