/**
 * The effects of one operation at one table, column, or route, as one source counted them. Sources only count, and the
 * judge's ledger decides.
 */
export interface Tally {
  /** `pause`: the query, read while the holder of a key was paused. `response`: results that differ under one key. */
  readonly source: "query" | "total" | "table" | "call" | "pause" | "response";
  /** Such as `orders`, `accounts.balance`, or `POST /charges at stripe`. */
  readonly site: string;
  /** The minimum and maximum number of executions that fit the evidence. */
  readonly least: number;
  readonly most: number;
  /** The allowed number of executions. Set only if the source counts in a way that key retention does not affect. */
  readonly may?: number;
  /** The ids of the attempts that show this count, if only some do. */
  readonly attempts?: readonly string[];
  /** If false, a wrong count only raises a question for the user. */
  readonly isProof: boolean;
  /** This is the operation's main effect, such as its order or its charge. */
  readonly isMain: boolean;
  /** The write is there, but it is larger or smaller than that of an equal request. */
  readonly isOtherAmount?: boolean;
  /** Background work makes this effect after the response, so it may still appear. */
  readonly isLate?: boolean;
  /** Text for reports: what was measured, its value after one fault-free request, and its actual value. */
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
  /** Set if the change is attributed only by time: the number of operations in the same time window. */
  readonly window?: number;
  /** The ids of attempts whose response refers to a row or a call that this source does not have. */
  readonly unstored?: readonly string[];
  /** The line of the target file that would declare this write harmless. */
  readonly permit?: string;
  /** For related messages: the lines of the target file that answer a question about this count. */
  readonly choices?: readonly { readonly when: string; readonly line: string }[];
}
