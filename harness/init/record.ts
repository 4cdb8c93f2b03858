/** `init --record`: records the user's requests to the service that `init` has started. */
import { once } from "node:events";
import { Failure } from "../core/fail.ts";
import type { Recorded } from "../journeys/recordings/recorded.ts";
import { RecordingProxy } from "../journeys/recordings/recording-proxy.ts";
import type { JourneyFile } from "../model/target/journeys.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import type { RunningTarget } from "../service/running-target.ts";
import { FailedTest, runTest } from "./journeys/test-run.ts";
import type { InitOptions } from "./options.ts";

/** The bytes that end the recording: Enter, Ctrl-C, and Ctrl-D. */
const END_KEYS = [0x0d, 0x0a, 0x03, 0x04];

export async function record(service: URL, options: InitOptions, signal: AbortSignal): Promise<readonly Recorded[]> {
  await using proxy = await RecordingProxy.open(service, Number(options.recordPort ?? 0));
  process.stderr.write(`init records at ${proxy.url}. Send your requests there, then press Enter\n`);
  await keyPress(signal);
  if (proxy.refusal !== undefined) throw new Failure("usage", `the client at ${proxy.url} ${proxy.refusal}`);
  if (proxy.requests.length > 0) return proxy.requests;
  const fix = process.stdin.isTTY
    ? "send them to that address before you press Enter"
    : "without a terminal, add --record-command '<command>'";
  throw new Failure("usage", `found no request at ${proxy.url}, expected at least one: ${fix}`);
}

/** Keeps the requests of a failed test too, because operations can still be derived from them. */
export async function recordTests(
  tests: Readonly<Record<string, JourneyFile>>,
  running: RunningTarget,
  signal: AbortSignal,
): Promise<readonly Recorded[]> {
  const all: Recorded[] = [];
  for (const [name, test] of Object.entries(tests)) {
    const requests = await runTest(name, test, running, signal, { openProxy: RecordingProxy.open }).catch(
      (error: unknown) => {
        if (!(error instanceof FailedTest) || error.requests.length === 0) throw error;
        process.stderr.write(`${withoutEnvironment(error.message)}\ninit goes on with what it recorded\n`);
        return error.requests;
      },
    );
    all.push(...requests);
  }
  return all;
}

/**
 * Waits for an end key. Raw mode turns Ctrl-C into a key, so it does not end `init`. Other listeners are detached, so
 * that later questions do not get that key.
 */
async function keyPress(signal: AbortSignal): Promise<void> {
  const { stdin } = process;
  const others = stdin.listeners("data") as ((chunk: Buffer) => void)[];
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const onData = (chunk: Buffer): void => void (END_KEYS.some((key) => chunk.includes(key)) && end());
  if (stdin.isTTY) stdin.setRawMode(true);
  stdin.removeAllListeners("data").on("data", onData).on("end", end).resume();
  try {
    await once(ended.signal, "abort", { signal });
  } finally {
    if (stdin.isTTY) stdin.setRawMode(false);
    stdin.off("data", onData).off("end", end);
    for (const listener of others) stdin.on("data", listener);
    if (others.length === 0) stdin.pause();
  }
}
