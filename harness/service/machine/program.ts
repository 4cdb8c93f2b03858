/** Looks for programs on this machine. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";

const RESPONSE_MS = 5_000;
/** Options for a tool such as Git, which usually ends within a second. It may wait for a lock or a lost network drive. */
export const TOOL_LIMIT = { timeout: 60_000, killSignal: "SIGKILL" } as const;
/** Options for a tool that packs a whole folder. */
export const PACK_LIMIT = { ...TOOL_LIMIT, timeout: 600_000 };

/** What the program prints, or null if it does not run. */
export async function outputOf(file: string, args: readonly string[]): Promise<string | null> {
  try {
    return (await promisify(execFile)(file, [...args], { ...TOOL_LIMIT, timeout: RESPONSE_MS })).stdout;
  } catch {
    return null;
  }
}
