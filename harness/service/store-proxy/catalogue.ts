/**
 * Describes schema objects through which a statement uses tables that it does not name: views, triggers, foreign keys,
 * and stored functions.
 */

/**
 * An indirect dependency: a statement that uses `table` also uses `other`. `*` stands for any table. Names are in lower
 * case.
 */
export interface TableLink {
  readonly table: string;
  /**
   * `reads`: reading `table` also reads `other`.
   * `writes`: writing `table` also writes `other`.
   * `locks`: writing `table` can wait for a lock on `other`.
   */
  readonly use: "reads" | "writes" | "locks";
  readonly other: string;
}

export interface Catalogue {
  readonly links: readonly TableLink[];
  /** The names of the application's stored functions, which can run several statements. */
  readonly functions: readonly string[];
  /** Whether a transaction by default reads all tables as they were at its first statement. */
  readonly usesSnapshots: boolean;
}

/** The catalogue of a key-value store, which has no views, triggers, or functions. */
export const EMPTY_CATALOGUE: Catalogue = { links: [], functions: [], usesSnapshots: false };

/** For a database whose catalogue cannot be read: any statement may use any table. */
export const UNKNOWN_CATALOGUE: Catalogue = {
  links: (["reads", "writes"] as const).map((use) => ({ table: "*", use, other: "*" })),
  functions: [],
  usesSnapshots: true,
};

/** Returns `tables`, plus all tables that can be reached from them through links of the kind `use`. */
export function linkedTables({ links }: Catalogue, use: TableLink["use"], tables: Iterable<string>): Set<string> {
  const found = new Set(tables);
  for (const table of found) {
    for (const link of links)
      if (link.use === use && (link.table === table || link.table === "*")) found.add(link.other);
  }
  return found;
}
