/** What a database does beyond the text of a statement: views, triggers, foreign keys, and stored functions. */

/** A statement that uses `table` in this way also uses `other`. `*` stands for any table. Names are in lower case. */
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
  /** Functions of the application that can run several statements. */
  readonly functions: readonly string[];
  /** Whether a transaction by default reads all tables as they were at its first statement. */
  readonly usesSnapshots: boolean;
}

/** For a store that has nothing but keys. */
export const EMPTY_CATALOGUE: Catalogue = { links: [], functions: [], usesSnapshots: false };

/** For a database whose catalogue cannot be read: any statement may use any table. */
export const UNKNOWN_CATALOGUE: Catalogue = {
  links: (["reads", "writes"] as const).map((use) => ({ table: "*", use, other: "*" })),
  functions: [],
  usesSnapshots: true,
};

/** These tables, and all that their links of this kind lead to. */
export function linkedTables({ links }: Catalogue, use: TableLink["use"], tables: Iterable<string>): Set<string> {
  const found = new Set(tables);
  for (const table of found) {
    for (const link of links)
      if (link.use === use && (link.table === table || link.table === "*")) found.add(link.other);
  }
  return found;
}
