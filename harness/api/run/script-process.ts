/** Runs a script as its user would: in a Node.js process of its own, with only the variables that it names. */
import { execFile } from "node:child_process";

export interface ScriptEnd {
  /** Null if the script was stopped, or has crashed. */
  readonly code: number | null;
  /** The line with its result, without the label. */
  readonly result: string;
}

const RESULT = /^(?:FAIL|PASS|UNDECIDED|ERROR): (.*)$/m;

export function runScript(
  text: string,
  words: readonly string[],
  variables: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<ScriptEnd> {
  const env = { PATH: process.env["PATH"], ...variables };
  return new Promise((resolve) => {
    const options = { env, signal, killSignal: "SIGKILL" } as const;
    const child = execFile(process.execPath, ["--input-type=module", "-", ...words], options, (_error, stdout) => {
      const [, result] = RESULT.exec(stdout) ?? [];
      resolve({ code: result === undefined ? null : child.exitCode, result: result ?? "" });
    });
    // A stopped process closes its input, and the callback reports that.
    child.stdin?.on("error", () => undefined).end(text);
  });
}
