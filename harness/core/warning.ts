/** Prints warnings, which inform the user but never change a verdict. They go to stderr unless they are redirected. */
import { escapedLines } from "./escaped.ts";

let listener = (text: string): void => console.error(`idemproof: ${escapedLines(text)}`);

export function warn(text: string): void {
  listener(text);
}

/** Sends all warnings of the process to `to`, until the result is disposed. */
export function redirectWarnings(to: (text: string) => void): Disposable {
  const earlier = listener;
  listener = to;
  return {
    [Symbol.dispose]: () => {
      listener = earlier;
    },
  };
}
