/** Lists the tables, dependencies, and queries in which a run counted effects. */
import type { Report } from "../report.ts";

type Sources = Pick<NonNullable<Report["watched"]>, "tables" | "dependencies" | "queries">;

/** Falls back to `books` for a report without `watched`, such as that of a client. */
export function sourcesOf({ books, watched }: Report): Sources {
  return (
    watched ?? {
      tables: [],
      dependencies: books.downstream ? ["processor"] : [],
      queries: (["effects", "totals"] as const).filter((name) => books[name]),
    }
  );
}
