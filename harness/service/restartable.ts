/** A server that faults can kill and start again on its port. */
import { endInWords } from "./process/exit-in-words.ts";
import type { KeptProcess } from "./process/reaper.ts";
import { startOnFreePort, untilReady } from "./start/start-on-free-port.ts";

export interface Restartable {
  readonly name: string;
  readonly process: KeptProcess;
  start(): Promise<KeptProcess>;
  /** Throws while the server is not ready. */
  check(): Promise<void>;
  readonly readyMs: number;
  readonly signal: AbortSignal;
}

export interface RestartableServer {
  /** Kills the server (SIGKILL), and resolves when it is ready again. */
  readonly restart: () => Promise<void>;
  /** Like `restart`, but starts the new server with `start`. */
  readonly replaceBy: (start: () => Promise<KeptProcess>) => Promise<void>;
  /** Ends the server with this signal, does the work, and starts the server again. */
  readonly whileStopped: (signal: NodeJS.Signals, work: () => Promise<void>) => Promise<void>;
  readonly ended: () => string | null;
}

interface OwnServer extends Pick<Restartable, "name" | "readyMs" | "signal"> {
  start(port: number): Promise<KeptProcess>;
  check(port: number): Promise<void>;
}

/** Starts a server on a free port, which it keeps at each restart. */
export async function startRestartable({ start, check, ...readiness }: OwnServer) {
  const { port, process } = await startOnFreePort({
    ...readiness,
    start: async (port) => ({ port, process: await start(port) }),
    check: ({ port }) => check(port),
  });
  return { port, ...restartable({ ...readiness, process, start: () => start(port), check: () => check(port) }) };
}

export function restartable(options: Restartable): RestartableServer {
  let current = options.process;
  let isRestarting = false;
  const replaceBy = async (start: Restartable["start"], signal: NodeJS.Signals = "SIGKILL"): Promise<void> => {
    isRestarting = true;
    await current.signal(signal);
    await current.exited;
    current = await start();
    await untilReady(current, options.check, options);
    isRestarting = false;
  };
  return {
    restart: () => replaceBy(options.start),
    replaceBy,
    whileStopped: (signal, work) => replaceBy(() => work().then(options.start), signal),
    ended: () => (isRestarting ? null : endInWords(options.name, current)),
  };
}
