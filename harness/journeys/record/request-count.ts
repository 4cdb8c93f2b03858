/** Reports progress while a long test is being recorded. */
import { counted } from "../../core/counted.ts";

const EVERY_MS = 2_000;

/** Calls `tell` with a text such as "340 requests so far" whenever the count has changed, until the result is disposed. */
export function tellingCount(countOf: () => number, tell?: (count: string) => void): Disposable {
  let told = 0;
  const timer = setInterval(() => {
    const count = countOf();
    if (count !== told) tell?.(`${counted(count, "request")} so far`);
    told = count;
  }, EVERY_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
