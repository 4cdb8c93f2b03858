/** Errors that the user cannot correct. This file loads no package, so it also works when one is missing. */
import { messageOf } from "./fail.ts";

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
  process.on("uncaughtException", listener).on("unhandledRejection", listener);
}
