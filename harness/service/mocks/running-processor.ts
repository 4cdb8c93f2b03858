/** Starts the payment processor mock behind `${processor}`, and reads its list of calls and charges. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf } from "../../core/fail.ts";
import type { Account } from "../../model/run/account.ts";
import { checkListening, listenLocally, portOf } from "../network/port.ts";
import { endInWords } from "../process/exit-in-words.ts";
import { ownEnvironment, type Reaper } from "../process/reaper.ts";
import { processorServer } from "../processor/processor-server.ts";
import type { ServerOptions } from "../server-options.ts";
import { startOnFreePort } from "../start/start-on-free-port.ts";
import type { CallFaults } from "./call-faults.ts";
import { CallTap } from "./call-tap.ts";
import type { Mock } from "./mock.ts";
import { processorApi, processorMock } from "./processor-api.ts";

const HOST = "127.0.0.1";
const READY_MS = 10_000;
/** The timeout for one request to the processor mock, which runs locally. */
const ASK_MS = 5_000;

const PROCESS = fileURLToPath(new URL("./processor-process.js", import.meta.url));

export interface Processor extends Disposable {
  readonly url: string;
  /** Says how the processor ended, or null while it runs. */
  readonly ended: () => string | null;
  /** The next three members are absent if the processor runs in another process. */
  readonly tap?: CallTap;
  readonly mock?: Mock;
  readonly faults?: CallFaults;
  account(): Promise<Account>;
}

export async function openProcessor(honoursKeys: boolean, faults: CallFaults): Promise<Processor> {
  const tap = new CallTap();
  const mock = processorMock(honoursKeys, faults);
  const server = processorServer(processorApi(mock, tap));
  await listenLocally(server);
  const url = `http://${HOST}:${portOf(server)}`;
  const close = (): void => server.close().closeAllConnections();
  return { url, tap, mock, faults, ended: () => null, account: () => accountAt(url), [Symbol.dispose]: close };
}

/** Starts the processor in its own process, because `bench` and `load` keep theirs busy. The reaper stops it. */
export async function spawnProcessor(
  honoursKeys: boolean,
  reaper: Reaper,
  { logs, secrets, signal }: ServerOptions,
): Promise<Processor> {
  const log = join(logs, "processor.log");
  const command = { file: process.execPath, args: [PROCESS], directory: "/", log, secrets };
  const started = await startOnFreePort({
    name: "the processor",
    start: async (port) => {
      const env = { ...ownEnvironment(), HONOURS_KEYS: honoursKeys ? "yes" : "no", PORT: String(port) };
      return { port, process: await reaper.start({ ...command, env, stopSignal: "SIGTERM" }) };
    },
    check: ({ port }) => checkListening(port),
    readyMs: READY_MS,
    signal,
  });
  const url = `http://${HOST}:${started.port}`;
  const ended = () => endInWords("the processor", started.process);
  return { url, ended, account: () => accountAt(url), [Symbol.dispose]: () => undefined };
}

/** Fetches the calls and charges that the processor mock at this URL has recorded. */
export async function accountAt(url: string): Promise<Account> {
  const asked = fetch(new URL("/lab/account", url), { signal: AbortSignal.timeout(ASK_MS) });
  const response = await asked.catch((error: unknown) => {
    // Report the error's `cause`, because the message of a `fetch` error gives no reason.
    const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
    throw new Error(`the processor does not respond to /lab/account (${messageOf(reason)})`, { cause: error });
  });
  if (!response.ok) throw new Error(`the processor responded ${response.status} to /lab/account`);
  return (await response.json()) as Account;
}
