/** Errors that the user cannot correct. This file loads no package, so it also works when one is missing. */
import { messageOf } from "./fail.ts";

/** After an uncaught error, a run has this long to write its reports. */
const WIND_DOWN_MS = 60_000;

const crash = new AbortController();
let hasReportsToWrite = false;
let hide = (text: string): string => text;

/** The module that keeps the secrets calls it when it is loaded. Until then there is no secret to hide. */
export function hideInBugs(withoutSecrets: (text: string) => string): void {
  hide = withoutSecrets;
}

/** The message, with the stack and without secrets. */
export function bugText(error: unknown): string {
  const stack = error instanceof Error && error.stack ? `\n${error.stack}` : "";
  return hide(`this is a bug in Idemproof, please report it: ${messageOf(error)}${stack}`);
}

/** Also gets unhandled rejections, whatever `--unhandled-rejections` says. */
export function onUncaught(listener: (error: unknown) => void): void {
  const onError = (error: unknown): void => {
    if (!hasReportsToWrite) listener(error);
    else if (!crashed.aborted) {
      // Node.js may print a rejection as a warning too, with its secrets.
      process.removeAllListeners("warning");
      setTimeout(listener, WIND_DOWN_MS, error).unref();
      // A plain error is reported as a bug, whatever was thrown.
      crash.abort(Object.assign(new Error(messageOf(error)), { stack: error instanceof Error ? error.stack : "" }));
    }
  };
  process.on("uncaughtException", onError).on("unhandledRejection", onError);
}

/** Aborted with the first uncaught error, while `outliveCrash` defers the end of the process. */
export const crashed: AbortSignal = crash.signal;

/** Until the result is disposed, an uncaught error only aborts `crashed`. The caller must report that error. */
export function outliveCrash(): Disposable {
  hasReportsToWrite = true;
  return {
    [Symbol.dispose]() {
      hasReportsToWrite = false;
    },
  };
}
