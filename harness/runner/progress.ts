/** Receives the progress of a run, to show it to the user. */
export interface Progress {
  step(text: string): void;
  scenario(number: number, of: number, title: string): void;
  /** A scenario has failed, and the report will say so. */
  failure?(text: string): void;
}
