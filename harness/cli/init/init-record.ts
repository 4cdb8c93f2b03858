/** `init --record`: records the user's requests to the service that `init` has started. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { Failure } from "../../core/fail.ts";
import type { Recorded } from "../../detect/traffic/recorded.ts";
import { RecordingProxy } from "../../detect/traffic/recording-proxy.ts";
import type { InitOptions } from "./init-options.ts";

/** Enter, Ctrl-C, and Ctrl-D. */
const END_KEYS = [0x0d, 0x0a, 0x03, 0x04];

export async function record(service: URL, options: InitOptions, signal: AbortSignal): Promise<readonly Recorded[]> {
  const { recordCommand, recordPort = "0" } = options;
  await using proxy = await RecordingProxy.open(service, Number(recordPort));
  const end = recordCommand === undefined ? "Send your requests there, then press Enter" : "It runs your command";
  process.stderr.write(`init records at ${proxy.url}. ${end}\n`);
  const code =
    recordCommand === undefined ? await keyPress(signal) : await exitCodeOf(recordCommand, proxy.url, signal);
  const ended = code === 0 ? "" : `the command of --record-command ended with ${code}`;
  if (proxy.requests.length === 0) {
    const fix =
      recordCommand !== undefined
        ? "let the command send its requests to $IDEMPROOF_URL"
        : process.stdin.isTTY
          ? "send them to that address before you press Enter"
          : "without a terminal, add --record-command '<command>'";
    throw new Failure(
      "usage",
      `found no request at ${proxy.url}${ended && ` (${ended})`}, expected at least one: ${fix}`,
    );
  }
  if (ended !== "") process.stderr.write(`${ended}. init goes on with what it recorded\n`);
  return proxy.requests;
}

/** In raw mode Ctrl-C is a key, and no signal that would end `init`. The questions of `init` must not get that key. */
async function keyPress(signal: AbortSignal): Promise<0> {
  const { stdin } = process;
  const others = stdin.listeners("data") as ((chunk: Buffer) => void)[];
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const onData = (chunk: Buffer): void => void (END_KEYS.some((key) => chunk.includes(key)) && end());
  if (stdin.isTTY) stdin.setRawMode(true);
  stdin.removeAllListeners("data").on("data", onData).on("end", end).resume();
  try {
    await once(ended.signal, "abort", { signal });
    return 0;
  } finally {
    if (stdin.isTTY) stdin.setRawMode(false);
    stdin.off("data", onData).off("end", end);
    for (const listener of others) stdin.on("data", listener);
    if (others.length === 0) stdin.pause();
  }
}

/** The command's output goes to stderr, because stdout is for the result of `init`. */
async function exitCodeOf(command: string, url: string, signal: AbortSignal): Promise<number | string> {
  const env = { ...process.env, IDEMPROOF_URL: url };
  const child = spawn(command, { shell: true, env, stdio: ["ignore", 2, 2], signal });
  const [code, killer] = await once(child, "exit");
  return code ?? killer;
}
