/**
 * Supports operations that run a shell command. Each execution is an attempt, which the history stores like an HTTP
 * request.
 */
import type { HttpRequest, Responded } from "./operation.ts";

/** The pseudo HTTP method of a command. The command line is stored as the path. */
export const RUN = "RUN";

export function isCommand({ method }: Pick<HttpRequest, "method">): boolean {
  return method === RUN;
}

/** Converts an exit code into a response. Its status says only whether a scheduler would retry, and is never shown. */
export function outcomeOfExit(exitCode: number, output: string): Responded {
  const body = { text: output, bytes: Buffer.byteLength(output) };
  return { kind: "responded", status: exitCode === 0 ? 200 : 500, exitCode, headers: {}, body };
}

/** The most informative line of an output: the last error, which a stack trace may follow, or else the last line. */
export function gistOf(output: string): string {
  const lines = output.trim().split("\n");
  return (lines.findLast((line) => /^(?!\s).*(error|exception|fatal):/i.test(line)) ?? lines.at(-1) ?? "").trim();
}
