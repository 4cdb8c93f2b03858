/** What shows that a scheduler sends a request. scheduled-tasks.ts finds it. */
export interface TaskEvidence {
  /** A scheduler sends the request again after a success, so a later run may finish its work. */
  readonly isScheduled?: boolean;
  /** Only its name says so. The run asks who sends it. */
  readonly isOnlyNamedAsTask?: true;
  /** It writes about stored rows that it does not name. If a repeat does that again, the run asks. */
  readonly findsOwnWork?: true;
}
