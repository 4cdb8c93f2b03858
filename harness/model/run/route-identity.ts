/** Describes which requests the service treats as the same operation. An experiment measures this for each route. */
import type { Question } from "./footprint.ts";
import type { CellGap } from "./scorecard.ts";
import type { StateChange } from "./state-changes.ts";
import { senseOfColumn } from "./usual-names.ts";

export interface RouteIdentity {
  /**
   * The request parts that identify the operation, such as "user" or "`nonce`". If one changes, the service executes
   * the request again.
   */
  readonly parts: string[];
  /** The request parts that were not tested, because the experiment found no other valid value or ran out of tries. */
  readonly unknown: string[];
  /**
   * The fields that the service ignores when it detects duplicates: a request with another value succeeds without an
   * effect, although no idempotency key marks it as a duplicate.
   */
  readonly ignored?: string[];
  /** How the service responds to a request that has two idempotency key headers. */
  readonly headerTwice?: string;
}

/** Joins what the experiments of two environments or runs have measured. */
export function joinedIdentities(one?: RouteIdentity, other?: RouteIdentity): RouteIdentity | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const parts = [...new Set([...one.parts, ...other.parts])];
  const unknown = [...new Set([...one.unknown, ...other.unknown])].filter((part) => !parts.includes(part));
  return { ...one, ...other, parts, unknown };
}

/** A scorecard cell that waits for the answer to a question, because only the owner knows what the route promises. */
export interface QuestionGap extends CellGap {
  readonly question?: Question;
}

/** The suffixes for the names of copied requests. Files of known failures store them, so the wording must never change. */
export const FORMS = {
  withoutKey: "without a key",
  addedKey: "with an added key",
  otherOperation: "as a different operation",
  headerTwice: "with its key's header twice",
  redelivery: "as a new delivery",
  firstRedelivery: "whose first delivery never arrived",
  afterRefusal: "that follows a refused payload",
  // The trial of two similar keys also sends one of the two odd keys, so those come last.
  otherEnd: "with a key that differs only at its end",
  otherStart: "with a key that differs only at its start",
  otherMark: "with a key that differs only in punctuation",
  otherCase: "with a key that differs only in case",
  suffix: "with the first key and a suffix",
  sameHash: "with a key that has the same short hash",
  longKey: "with a long key",
  unusualKey: "with an unusual key",
  longText: "with a long text",
  fraction: "with a fraction in a number",
  movedDigit: "with a digit moved between two fields",
  swapped: "with the values of two fields swapped",
  refused: "with a refused payload",
} as const;

/** Returns which of the request variants in `FORMS` the trial sends, if any. */
export function formIn({ sent }: { readonly sent: readonly string[] }): keyof typeof FORMS | undefined {
  const forms = Object.keys(FORMS) as (keyof typeof FORMS)[];
  return forms.find((form) => sent.some((member) => member.endsWith(FORMS[form])));
}

/**
 * Lists the updated columns on which two operations may conflict, such as `wallets.balance`. Excludes timestamps and
 * versions.
 */
export function updatedColumns(changes: readonly StateChange[]): readonly string[] {
  return changes.flatMap(({ place, was = {}, expires }) =>
    Object.keys(was).flatMap((column) =>
      expires || senseOfColumn(column) === "bookkeeping" ? [] : `${place}.${column}`,
    ),
  );
}
