/** The experiment on one violation of a run, as its history stores it. */
export interface Minimised<Recipe = object> {
  readonly invariant: string;
  readonly key: string | null;
  /** The first attempt that the violation names. */
  readonly attempt: string | undefined;
  /** The rule of the owner that the violation breaks. */
  readonly rule?: string | undefined;
  /** Left out if no trial failed. `recipe.ts` has its type, which is built on that of a history. */
  readonly recipe?: Recipe;
  /** Then: why, in a sentence. */
  readonly reason?: string;
  /** Then: how many trials its own requests had. */
  readonly tries?: number;
}
