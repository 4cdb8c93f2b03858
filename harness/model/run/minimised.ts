/** The result of minimising one violation, as the history stores it. */
export interface Minimised<Recipe = object> {
  readonly invariant: string;
  readonly key: string | null;
  /** The first attempt that the violation names. */
  readonly attempt: string | undefined;
  /** The user-defined rule that the violation breaks. */
  readonly rule?: string | undefined;
  /**
   * The steps that reproduce the violation. Absent if no trial failed. The type is a parameter, because `recipe.ts`
   * depends on the history's types.
   */
  readonly recipe?: Recipe;
  /** A sentence that explains why there is no `recipe`. */
  readonly reason?: string;
  /** If there is no `recipe`: the number of trials with the violation's original requests. */
  readonly tries?: number;
}
