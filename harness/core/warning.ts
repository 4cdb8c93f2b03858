/** Warnings: what the user should know, and what changes no verdict. They go to stderr unless they are redirected. */
import { escapedLines } from "./escaped.ts";

let listener = (text: string): void => console.error(`idemproof: ${escapedLines(text)}`);

export function warn(text: string): void {
  listener(text);
}

/** Applies to the whole process, until the result is disposed of. */
export function redirectWarnings(to: (text: string) => void): Disposable {
  const earlier = listener;
  listener = to;
  return {
    [Symbol.dispose]: () => {
      listener = earlier;
    },
  };
}
