/** Describes the server errors and timeouts that did not fail the run. */
import type { Excuse } from "../../model/run/excuse.ts";
import type { Report } from "../report.ts";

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
