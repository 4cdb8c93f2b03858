/** Looks for programs on this machine. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";

const RESPONSE_MS = 5_000;

/** What the program prints, or null if it does not run. */
export async function outputOf(file: string, args: readonly string[]): Promise<string | null> {
  try {
    return (await promisify(execFile)(file, [...args], { timeout: RESPONSE_MS })).stdout;
  } catch {
    return null;
  }
}
