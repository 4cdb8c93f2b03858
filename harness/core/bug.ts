/**
 * Reports bugs in Idemproof itself, which the user cannot correct. This file imports no package, so it works even if
 * one is missing.
 */
import { messageOf } from "./fail.ts";

/** After an uncaught error, a run has this long to write its reports. */
const WIND_DOWN_MS = 60_000;

const crash = new AbortController();
let hasReportsToWrite = false;
let hide = (text: string): string => text;

/**
 * Registers the function that redacts secrets. The secrets module calls this when it loads; before that, there are no
 * secrets to hide.
 */
export function hideInBugs(withoutSecrets: (text: string) => string): void {
  hide = withoutSecrets;
}

/** Formats an unexpected error as a bug report, with its stack trace and with secrets redacted. */
export function bugText(error: unknown): string {
  const stack = error instanceof Error && error.stack ? `\n${error.stack}` : "";
  return hide(`this is a bug in Idemproof, please report it: ${messageOf(error)}${stack}`);
}

/** Calls `listener` for uncaught exceptions and unhandled rejections, regardless of `--unhandled-rejections`. */
export function onUncaught(listener: (error: unknown) => void): void {
  const onError = (error: unknown): void => {
    if (!hasReportsToWrite) listener(error);
    else if (!crashed.aborted) {
      // Silence warnings, because Node.js may also print the rejection as a warning, without redacting secrets.
      process.removeAllListeners("warning");
      setTimeout(listener, WIND_DOWN_MS, error).unref();
      // Wrap the thrown value in a plain `Error`, so that it is always reported as a bug.
      crash.abort(Object.assign(new Error(messageOf(error)), { stack: error instanceof Error ? error.stack : "" }));
    }
  };
  process.on("uncaughtException", onError).on("unhandledRejection", onError);
}

/** A signal that aborts with the first uncaught error, if `outliveCrash` is keeping the process alive. */
export const crashed: AbortSignal = crash.signal;

/**
 * Keeps the process alive after an uncaught error, until the result is disposed. The error aborts the `crashed` signal
 * instead, and the caller must report it.
 */
export function outliveCrash(): Disposable {
  hasReportsToWrite = true;
  return {
    [Symbol.dispose]() {
      hasReportsToWrite = false;
    },
  };
}
