/** An operation that is a command. Its runs are attempts, and the history has them in the shape of requests. */
import type { HttpRequest, Responded } from "./operation.ts";

/** In place of a method. The command stands in place of the path. */
export const RUN = "RUN";

export function isCommand({ method }: Pick<HttpRequest, "method">): boolean {
  return method === RUN;
}

/** The status says only whether a scheduler would run the command again. It is never shown. */
export function outcomeOfExit(exitCode: number, output: string): Responded {
  const body = { text: output, bytes: Buffer.byteLength(output) };
  return { kind: "responded", status: exitCode === 0 ? 200 : 500, exitCode, headers: {}, body };
}

/** The line of an output that says most: its last error, or else its last line. Stack traces follow many errors. */
export function gistOf(output: string): string {
  const lines = output.trim().split("\n");
  return (lines.findLast((line) => /^(?!\s).*(error|exception|fatal):/i.test(line)) ?? lines.at(-1) ?? "").trim();
}
