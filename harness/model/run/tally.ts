/**
 * The effects of one operation at one table, column, or route, as one source counted them. Sources only count, and the
 * judge's ledger decides.
 */
export interface Tally {
  /**
   * Where the count comes from. `pause` is the effects query, run while the request that held the key was paused.
   * `response` counts different results for one key.
   */
  readonly source: "query" | "total" | "table" | "call" | "pause" | "response";
  /** The table, column, or route, such as `orders`, `accounts.balance`, or `POST /charges at stripe`. */
  readonly site: string;
  /** The minimum and maximum number of executions that fit the evidence. */
  readonly least: number;
  readonly most: number;
  /** The allowed number of executions. Set only if the source counts in a way that key retention does not affect. */
  readonly may?: number;
  /** The ids of the attempts that prove this count. Set if only some of the operation's attempts do. */
  readonly attempts?: readonly string[];
  /** If false, a wrong count only raises a question for the user. */
  readonly isProof: boolean;
  /** This is the operation's main effect, such as its order or its charge. */
  readonly isMain: boolean;
  /** The write happened, but its amount differs from the amount that an equal request wrote. */
  readonly isOtherAmount?: boolean;
  /** Background work makes this effect after the response, so it may still appear. */
  readonly isLate?: boolean;
  /** Text for reports: what was measured, its value after one fault-free request, and its actual value. */
  readonly amounts?: {
    readonly what: string;
    readonly expected: string;
    readonly found: string;
    /**
     * For related messages: `sent` names the messages of this trial, and `after` names the messages that give the
     * expected value.
     */
    readonly sent?: string;
    readonly after?: string;
  };
  /**
   * Set only if background calls are missing: the actual (`found`) and expected (`due`) number of calls for one
   * execution.
   */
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
