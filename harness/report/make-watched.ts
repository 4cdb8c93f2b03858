/** Collects from a judgement what the run watched, and its warnings. */
import type { Judgement } from "../judge/judge.ts";
import type { Report } from "./report.ts";

export function watchedIn({ history: { run, watchedTables } }: Judgement): Pick<Report, "watched" | "weakEvidence"> {
  if (run === null) return {};
  const { tables = [], omitted = [], footprints = [], warnings = [] } = watchedTables ?? {};
  return {
    watched: {
      tables: [...tables],
      dependencies: run.books.downstream ? ["processor"] : [],
      queries: (["effects", "totals"] as const).filter((name) => run.books[name]),
      omitted: [...omitted],
      ...(footprints.length > 0 && { footprints: [...footprints] }),
    },
    ...(warnings.length > 0 && { weakEvidence: warnings.map((one) => ({ ...one, choices: [...one.choices] })) }),
  };
}
