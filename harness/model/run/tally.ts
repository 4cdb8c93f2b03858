/** What one source of ground truth saw of one operation at one place. A source only counts; the ledger decides. */
export interface Tally {
  /** `pause`: the query, read while the holder of a key was paused. `response`: results that differ under one key. */
  readonly source: "query" | "total" | "table" | "call" | "pause" | "response";
  /** Such as `orders`, `accounts.balance`, or `POST /charges at stripe`. */
  readonly site: string;
  /** How many executions of the operation it proves, and how many it allows. */
  readonly least: number;
  readonly most: number;
  /** Only if it counts by a measure that no retention changes: how many executions are right by that measure. */
  readonly may?: number;
  /** The ids of the attempts that show this count, if only some do. */
  readonly attempts?: readonly string[];
  /** False: it can only raise a question. */
  readonly isProof: boolean;
  /** It stands for the whole operation, as its order or its charge does. */
  readonly isMain: boolean;
  /** The write is there, but it is larger or smaller than that of an equal request. */
  readonly isOtherAmount?: boolean;
  /** Work after the response makes it, so it may still come. */
  readonly isLate?: boolean;
  /** For people: what was measured, its value after one clean request, and its value here. */
  readonly amounts?: {
    readonly what: string;
    readonly expected: string;
    readonly found: string;
    /** For related messages: those that were sent here, and those that lead to the expected value. */
    readonly sent?: string;
    readonly after?: string;
  };
  /** Only for missing calls after the response: how many came, and how many one execution makes. */
  readonly calls?: { readonly noun: string; readonly found: number; readonly due: number };
  /** Only time ties the change to the operation. This many operations share its window. */
  readonly window?: number;
  /** The ids of attempts whose response names a row or a call that it does not have. */
  readonly unstored?: readonly string[];
  /** The line of the target file that says that this is no effect. */
  readonly permit?: string;
  /** For related messages: the lines that answer a question about it. */
  readonly choices?: readonly { readonly when: string; readonly line: string }[];
}
