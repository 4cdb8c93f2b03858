/** Counts the server errors and timeouts that did not fail the run, by explanation, such as an injected fault. */
import type { Excuse } from "../../operations/judge/evidence/excuses/excuses.ts";
import type { Judgement } from "../../operations/judge/judge.ts";
import type { Report } from "../report.ts";

/** Returns the counts, most frequent first. */
export function excusedIn({ scenarios }: Judgement): Pick<Report, "excused"> {
  const sums = new Map<string, number>();
  for (const [explanation, errors] of scenarios.flatMap(({ excused }) => [...excused])) {
    sums.set(explanation, (sums.get(explanation) ?? 0) + errors);
  }
  const excused = [...sums].map(([explanation, errors]) => ({ explanation, errors }));
  return excused.length === 0 ? {} : { excused: excused.sort((one, other) => other.errors - one.errors) };
}

const WORDS: Readonly<Record<string, string>> = {
  fault: "during an injected fault",
  blocked: "behind a lock of a request that a fault held up",
  reconnecting: "while a replica reconnected after a fault",
  "cut-connection": "on a connection that a fault had cut",
  "stored-error": "replayed from an injected fault",
  "injected-failure": "after an injected failure",
  "unusual-value": "for an unusual value",
  overloaded: "with 503 and Retry-After",
  "missed-deadline": "after a slow call to a provider",
  "busy-machine": "while the machine lacked CPU",
  "slow-machine": "while the machine was slow",
  "shed-load": "shed under load",
} satisfies Partial<Record<Excuse, string>>;

/** Formats the counts of tolerated errors as one line. Returns no line if there were none. */
export function excusedLines({ excused = [] }: Report): readonly string[] {
  const counts = excused.map(({ explanation, errors }) => `${errors} ${WORDS[explanation] ?? explanation}`);
  return counts.length === 0 ? [] : [`errors excused: ${counts.join(", ")}`];
}
