/** Collects from a judgement what the run watched, and its warnings. */
import type { Judgement } from "../judge/judge.ts";
import type { Report } from "./report.ts";

export function watchedIn({ history: { run } }: Judgement): Pick<Report, "watched" | "weakEvidence"> {
  if (run === null) return {};
  return {
    watched: {
      tables: [],
      dependencies: run.books.downstream ? ["processor"] : [],
      queries: (["effects", "totals"] as const).filter((name) => run.books[name]),
      omitted: [],
    },
  };
}
