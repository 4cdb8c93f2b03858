/** Counts the finished and remaining scorecard cells. A cell is one route in one situation, such as a retry. */
export interface CellCount {
  readonly done: number;
  readonly left: number;
  /** How many routes there are, and how many have finished all their cells. Users see only this count. */
  readonly routes: { readonly done: number; readonly all: number };
  /** An estimate of the remaining time. 0 or absent if there is none yet. */
  readonly leftMs?: number;
  /** The time that the merge base adds if it has to run. 0 or absent if `leftMs` includes it, or there is no base. */
  readonly possibleBaseMs?: number;
}

/** Receives the progress of a run, to show it to the user. */
export interface Progress {
  /** Announces a step. `withinMs` is its maximum duration, if known. */
  step(text: string, withinMs?: number): void;
  scenario(number: number, of: number, title: string): void;
  /** Reports the progress of a journey. It replaces `scenario` there. `text` may be empty. */
  cells?(count: CellCount, text: string): void;
  /** Starts a named phase of the run. Elapsed time is attributed to that phase from now on. */
  phase?(title: string): void;
  /** Called often while the run waits. The text names what it waits for, and the progress. */
  waiting?(text: string): void;
  /** Called often during a long computation. `share`: how much of it is done, from 0 to 1. */
  computing?(text: string, share: number): void;
  /** Announces a failed scenario before the report is written. */
  failure?(text: string): void;
}

/** The title of the phase that searches the states of objects. */
export const STATES_PHASE = "the states of objects";
