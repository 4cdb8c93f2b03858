/** Names the scenarios that the run repeated. */
import type { Report } from "../report.ts";

const DEEDS = { "run-again": "ran again alone", "retry-keys": "retried its open keys" };

/** Returns one remark that names all repeated scenarios, and one detail with the reason for each repeat. */
export function repeatRemarks({ scenarios }: Report) {
  const repeated = scenarios.flatMap(({ id, repeats }) => (repeats === undefined ? [] : { id, repeats }));
  if (repeated.length === 0) return [];
  const names = repeated.map(({ id, repeats: { length } }) => (length === 1 ? id : `${id} (${length} times)`));
  return [
    { kind: "coverage" as const, text: `repeated alone, with longer timeouts: ${names.join(", ")}` },
    ...repeated.flatMap(({ id, repeats }) =>
      repeats.map(({ remedy, reason }) => ({
        kind: "detail" as const,
        text: `${id} ${DEEDS[remedy]}, because ${reason}`,
      })),
    ),
  ];
}
