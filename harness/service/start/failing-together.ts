/** Couples concurrent starts: the first failure aborts the others, and all of them reject with it. */
import { setMaxListeners } from "node:events";

interface FailingTogether {
  readonly signal: AbortSignal;
  orFail<Value>(starting: Promise<Value>): Promise<Value>;
}

export function failingTogether(outer: AbortSignal): FailingTogether {
  const failed = new AbortController();
  const signal = AbortSignal.any([outer, failed.signal]);
  setMaxListeners(0, signal);
  return {
    signal,
    orFail: (starting) =>
      starting.catch((error: unknown) => {
        failed.abort(error);
        throw failed.signal.reason;
      }),
  };
}
