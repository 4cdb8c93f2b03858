/** The cells of a scorecard. */
export interface CellCount {
  readonly done: number;
  readonly left: number;
  /** An estimate of the remaining time. 0 or absent if there is none yet. */
  readonly leftMs?: number;
}

/** Receives the progress of a run, to show it to the user. */
export interface Progress {
  /** Announces a step. `withinMs` is its maximum duration, if known. */
  step(text: string, withinMs?: number): void;
  scenario(number: number, of: number, title: string): void;
  /** Reports the progress of a journey. It replaces `scenario` there. */
  cells?(count: CellCount, text: string): void;
  /** The time from now on counts for this phase of the run. */
  phase?(title: string): void;
  /** Called often while the run waits. The text names what it waits for, and the progress. */
  waiting?(text: string): void;
  /** Called often during a long computation. `share`: how much of it is done, from 0 to 1. */
  computing?(text: string, share: number): void;
  /** A scenario has failed, and the report will say so. */
  failure?(text: string): void;
}
