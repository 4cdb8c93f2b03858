/** Where a run counted effects. */
import type { Report } from "../report.ts";

type Sources = Pick<NonNullable<Report["watched"]>, "tables" | "dependencies" | "queries">;

/** Reports of earlier releases have only `books`. */
export function sourcesOf({ books, watched }: Report): Sources {
  return (
    watched ?? {
      tables: [],
      dependencies: books.downstream ? ["processor"] : [],
      queries: (["effects", "totals"] as const).filter((name) => books[name]),
    }
  );
}
