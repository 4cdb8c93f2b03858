/** Starts a Toxiproxy server on loopback and waits until it responds. */
import { join } from "node:path";
import { isPortTaken } from "../network/port.ts";
import { endInWords } from "../process/exit-in-words.ts";
import { type KeptProcess, lastLines, type Reaper } from "../process/reaper.ts";
import { startOnFreePort } from "../start/start-on-free-port.ts";
import { OldServer, versionAt } from "./client.ts";
import type { ToxiproxyServer } from "./server.ts";

/** The startup timeout. It allows for a container, which starts more slowly than a process. */
const READY_MS = 20_000;

/** The settings shared by all ways of starting Toxiproxy. */
export interface StartContext {
  readonly reaper: Reaper;
  /** The folder for logs. */
  readonly logs: string;
  readonly env: Readonly<Record<string, string>>;
  readonly secrets: readonly string[];
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
  readonly onFetch?: ((state: string) => void) | undefined;
  readonly awaited?: Promise<void> | undefined;
}

export interface Launch {
  /** Where the Toxiproxy program comes from. It is also part of the log file's name. */
  readonly origin: "on PATH" | "cached" | "built" | "downloaded" | "in Docker";
  command(flags: readonly string[]): Promise<Program> | Program;
}

interface Program {
  readonly file: string;
  readonly args: readonly string[];
}

/** Throws when the server does not become ready. */
export async function launch(context: StartContext, { origin, command }: Launch): Promise<ToxiproxyServer> {
  const { reaper, logs, secrets, signal } = context;
  // Log only errors. By default Toxiproxy logs every connection.
  const env = { ...context.env, LOG_LEVEL: "error" };
  const log = `toxiproxy-${origin.toLowerCase().replace(" ", "-")}`;
  const { port, process } = await startOnFreePort({
    name: "Toxiproxy",
    start: async (port, tries) => {
      const started = await reaper.start({
        ...(await command(["-host", "127.0.0.1", "-port", String(port)])),
        env,
        directory: "/",
        // Each try has a log of its own, which `checkResponse` reads.
        log: join(logs, tries === 1 ? `${log}.log` : `${log}-${tries}.log`),
        secrets,
        stopSignal: "SIGTERM",
      });
      return { port, process: started };
    },
    check: checkResponse,
    readyMs: READY_MS,
    signal,
  });
  return {
    url: `http://127.0.0.1:${port}`,
    listenHost: "127.0.0.1",
    host: "127.0.0.1",
    origin,
    ended: () => endInWords("Toxiproxy", process),
  };
}

/**
 * Checks that Toxiproxy responds. If its port is taken, it only logs that and keeps running, and another server may
 * answer. It is then killed, so that it restarts on another port.
 */
async function checkResponse({
  port,
  process,
}: {
  readonly port: number;
  readonly process: KeptProcess;
}): Promise<void> {
  let isOld = false;
  try {
    await versionAt(`http://127.0.0.1:${port}`);
  } catch (error) {
    isOld = error instanceof OldServer;
    throw error;
  } finally {
    // Also kill a server that is too old, because waiting for it would not help.
    if (isOld || isPortTaken(await lastLines(process.log))) {
      await process.signal("SIGKILL");
      await process.exited;
    }
  }
}
