/** Runs code in a process with a small heap, where a crash or an endless loop cannot harm other tests. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

export const SMALL_HEAP = { NODE_OPTIONS: "--max-old-space-size=512" };
/** The timeout of the process. It is far longer than any test needs, even on a busy machine. */
const HANG_MS = 100_000;

/**
 * Returns the URL of a built module as a string literal, for use in a generated script. `path` is relative to
 * `harness/`.
 */
export function moduleAt(path: string): string {
  return JSON.stringify(pathToFileURL(join(import.meta.dirname, "..", "..", `${path}.js`)).href);
}

/** Runs `body` as an async function, with the module's exports in `tested`. Its result comes back as JSON. */
export async function inSmallHeap(path: string, body: string, env: object = {}): Promise<unknown> {
  const script = `const tested = await import(${moduleAt(path)});
    console.log(JSON.stringify(await (async () => { ${body} })()));`;
  const options = { env: { ...process.env, ...SMALL_HEAP, ...env }, timeout: HANG_MS, killSignal: "SIGKILL" } as const;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script], options);
  return JSON.parse(stdout);
}
