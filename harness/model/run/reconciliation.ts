/** The final outcome of all keys of a scenario or a run. Each key is in exactly one class. */

import type { Harm } from "../target/harm.ts";

const CLASSES = [
  /** Acknowledged, and in the database once. */
  "exactly-once",
  /** Took effect more than once (the harm `twice`). */
  "duplicated",
  /** Acknowledged, but without its effect (the harm `lost`). */
  "lost",
  /** Refused, although it took effect. */
  "ghost",
  /** Certainly rejected, and not in the database. */
  "refused",
  /**
   * The client never learned the outcome, but all sources agree on one effect or none. Also used for a refused request
   * that made an allowed call.
   */
  "resolved-unknown",
  /** The sources disagree with each other or with what the client was told, or they show unfinished work. */
  "unresolved-unknown",
] as const;

/** The classes that are omitted from the counts while they are 0. */
type RareClass =
  /** Every retry fails (the harm `fails-for-good`). */
  | "failed-for-good"
  /** The result depends on an open question, or on whether a job is retried. */
  | "undecided";

export type UsualClass = (typeof CLASSES)[number];

export type KeyClass = UsualClass | RareClass;

export const OF_HARMS: Readonly<Partial<Record<Harm, KeyClass>>> = {
  twice: "duplicated",
  lost: "lost",
  "wrong-answer": "ghost",
  "fails-for-good": "failed-for-good",
};

type Counts = Record<UsualClass, number> & { [Name in RareClass]?: number | undefined };

/** A key whose outcome the history does not show, with all that is known about it. */
export interface UnresolvedKey {
  readonly scenario: string;
  readonly reference: string;
  readonly key: string | null;
  readonly lastAnswer: string;
  readonly effects: number;
  /** The number of charges. Null if no processor call is expected, or if the processor's log is unknown. */
  readonly charges: number | null;
  /** The state of the key's record. Null if there is no record, or if the target file has no `records`. */
  readonly record: string | null;
}

export interface Reconciliation {
  readonly counts: Readonly<Counts>;
  /** The number of keys that were skipped because they had expired, which allows a second execution. */
  readonly notCompared: number;
  readonly unresolved: readonly UnresolvedKey[];
  /** Why nothing was compared, or null. */
  readonly reason: string | null;
}

/** Combines the reconciliations of a whole run. */
export function together(parts: readonly Reconciliation[]): Reconciliation {
  const counts = noCounts();
  for (const [name, count] of parts.flatMap((part) => Object.entries(part.counts) as [KeyClass, number][])) {
    counts[name] = (counts[name] ?? 0) + count;
  }
  const compared = parts.filter(({ reason }) => reason === null);
  return {
    counts,
    notCompared: parts.reduce((sum, part) => sum + part.notCompared, 0),
    unresolved: parts.flatMap((part) => part.unresolved),
    reason: compared.length > 0 ? null : (parts[0]?.reason ?? "no scenario ran to its end"),
  };
}

export function noCounts(): Counts {
  return Object.fromEntries(CLASSES.map((name) => [name, 0])) as Counts;
}
