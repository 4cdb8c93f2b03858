/** Matches a statement or call with the same one in a baseline run: by its text, or else by its verb and tables. */
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import type { Passing } from "../../../service/store-proxy/statement-watch.ts";

type Names = { readonly [Key in "statement" | "outline"]?: HandlerPoint[Key] | undefined };

export function isSamePoint(one: Names, other: Names): boolean {
  return (["statement", "outline"] as const).some(
    (key) => one[key] !== undefined && one[key].name === other[key]?.name && one[key].nth === other[key].nth,
  );
}

/** A statement's verb and tables, such as `insert: orders`. A commit uses the `uncommitted` tables. Undefined without a table. */
export function outlineOf({ step: { statement } }: Passing, uncommitted: readonly string[]): string | undefined {
  const { kind, text, reads, writes, namesKeys } = statement;
  const tables = kind === "commit" ? uncommitted : writes.length > 0 ? writes : reads;
  return namesKeys || tables.length === 0 ? undefined : `${text.split(" ", 1)}: ${[...new Set(tables)].sort()}`;
}
