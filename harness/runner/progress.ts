/** Hears what a run is doing, for the person who waits for it. */
export interface Progress {
  step(text: string): void;
  scenario(number: number, of: number, title: string): void;
}
