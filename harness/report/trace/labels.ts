/**
 * Assigns short labels to requests. Requests of one operation share a letter, and are numbered if there are several:
 * A1, A2, B.
 */
import { grouped } from "../../core/grouped.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { ReportedViolation } from "../report.ts";

/** Maps each operation's name to its letter. */
export type Letters = Readonly<Record<string, string>>;

export interface Cast {
  /** The requests that the trace covers, by start time. */
  readonly requests: readonly Recorded[];
  /** The requests that prove the violation. */
  readonly witnesses: readonly Recorded[];
  /** The requests of the harmed operation. */
  readonly victims: readonly Recorded[];
  readonly labelOf: (request: Recorded) => string;
  readonly letterOf: (request: Recorded) => string;
}

/**
 * Selects and labels the requests that share an operation or marker with a witness. `letters` adds the operations of a
 * minimised failure (recipe), with their labels.
 */
export function castOf(history: History, violation: ReportedViolation, letters?: Letters): Cast {
  const ids = new Set(violation.witnesses.map(({ id }) => id));
  const witnesses = history.attempts.filter(({ attempt }) => ids.has(attempt.id));
  const isRelated = ({ attempt }: Recorded): boolean =>
    witnesses.some((one) => one.attempt.operation === attempt.operation || one.attempt.reference === attempt.reference);
  const requests = history.attempts.filter((one) => letters?.[one.attempt.operation] !== undefined || isRelated(one));
  const operations = grouped(requests, ({ attempt }) => attempt.operation);
  const chosen = new Map(Object.entries(letters ?? {}));
  for (const operation of operations.keys()) if (!chosen.has(operation)) chosen.set(operation, freeLetter(chosen));
  const letterOf = ({ attempt }: Recorded): string => chosen.get(attempt.operation) ?? "?";
  const sharing = grouped(requests, letterOf);
  const named = requests.findLast(({ attempt }) => violation.attempts.includes(attempt.id)) ?? witnesses.at(-1);
  return {
    requests,
    witnesses,
    victims: requests.filter(
      (one) =>
        one.attempt.operation === named?.attempt.operation ||
        one.attempt.reference === named?.attempt.reference ||
        // Also includes requests with another payload under the same key, because one key allows only one effect.
        (violation.harm === "twice" &&
          violation.attempts.includes(one.attempt.id) &&
          one.attempt.key === named?.attempt.key),
    ),
    letterOf,
    labelOf(request) {
      const same = sharing.get(letterOf(request)) ?? [request];
      return same.length === 1 ? letterOf(request) : `${letterOf(request)}${same.indexOf(request) + 1}`;
    },
  };
}

function freeLetter(chosen: ReadonlyMap<string, string>): string {
  const used = new Set(chosen.values());
  return [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"].find((letter) => !used.has(letter)) ?? `Z${chosen.size}-`;
}
